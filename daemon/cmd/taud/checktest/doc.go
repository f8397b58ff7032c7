// Package checktest gives tests outside this command the warnings of taud check, whose package is
// internal.
//
// [Warnings] is its only function. It needs neither credentials nor a network.
package checktest
