// Package numeral reads the digits of a decimal number of any size.
//
// Begin reading at [Split], which returns the digits as text, so nothing is rounded. [Value]
// converts at most 19 of them.
package numeral
