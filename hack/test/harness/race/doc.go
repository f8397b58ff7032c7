// Package race tells tests whether they run under the race detector.
//
// Begin reading at [Skip].
package race
