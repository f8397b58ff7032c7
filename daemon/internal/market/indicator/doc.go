// Package indicator holds the lines that a strategy draws on the charts. They are untrusted, and
// only for display: no decision and no record may depend on them.
//
// Start reading at [Parse], which leaves out whatever is invalid.
package indicator
