// Command limited runs a program as on a machine that allows little:
//
//	limited PROGRAM [ARGUMENT...]
//
// Root keeps only Docker's default capabilities, unshare is denied as in Docker, the kernel seems
// to have no Landlock, and the proxy variables name a closed port. make test-limited runs tests
// with it. It imitates a container, and is no sandbox.
//
// Begin reading at run.
package main
