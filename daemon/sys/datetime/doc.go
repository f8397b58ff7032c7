// Package datetime reads a time in any notation that a price file or a flag may have.
//
// Begin reading at [Parse]. It rejects a date such as 01/02/2026, whose order of day and month is
// unknown. A [Parser] reads such dates in a given order.
package datetime
