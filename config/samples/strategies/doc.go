// Package strategies holds the sample strategies, of which taud init writes one.
//
// That one is [EMA], an exact copy of the file in this folder.
package strategies
