// Package trace shows a tick from the inside: the five guards with their figures, and what each
// spec read and wrote. A ledger records only the outputs, and without their names, so [Of] runs the
// specs again.
//
// The names of the streams are those of their files in the specs, which package contract fixes. The
// order of the specs is the one in which core.Consult has called them.
//
// Start reading at [Of].
package trace
