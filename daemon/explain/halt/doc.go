// Package halt puts a halted daemon's report into words, for the operator's conditions, both status
// commands and the notifications. It reads the report's fields and the catalog of package fault.
//
// Begin reading at [Describe]. It blames nobody for a halt whose report does not say who caused it.
package halt
