// Package overwrite keeps a command from writing over the files that it reads.
//
// Files are compared by identity, so a symbolic link, a hard link and another spelling of a path
// all count. The check guards against a slip on the command line, and not against a process that
// moves files meanwhile.
//
// Start reading at [Check].
package overwrite
