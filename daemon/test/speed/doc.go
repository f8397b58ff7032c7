// Command speed measures the commands and endpoints of taud at a usual size, and at ten times that
// size. make bench-commands runs it. It needs Linux, and uses only files and daemons of its own.
//
//	bench-commands -taud bin/taud [-run REGEXP] [-seed N]
//
// Each row has the CPU time and the peak memory at both sizes, and their ratios. Where a cheaper
// program must read the same bytes, the row ends with that floor's CPU time at the larger size. A
// figure is that of one run. Its CPU time includes the work of the daemon that responds, and of a
// strategy's program.
//
// The exit code is 1 if a case fails, or if it grows more than twelve times.
//
// Begin reading at run.
package main
