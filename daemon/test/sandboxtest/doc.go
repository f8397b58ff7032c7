// Package sandboxtest imitates the sandbox of older kernels.
//
// Begin reading at [EachVersion]. The imitated version of Landlock holds for the whole process, so
// such a test must not be parallel.
package sandboxtest
