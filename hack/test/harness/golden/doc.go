// Package golden compares what a test made with a file that is kept next to the test.
//
//	go test ./some/package -update
//
// rewrites such files. Read the difference before you commit it.
//
// Begin reading at [Compare].
package golden
