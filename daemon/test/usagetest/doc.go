// Package usagetest checks the rules of package usage against every command of a program.
//
// Begin reading at [RepeatFlags].
package usagetest
