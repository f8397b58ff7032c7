// Package scaffold is the command taud init. It writes a folder with a manifest and its strategy,
// and overwrites no file.
//
// Start reading at [Command]. The function writeFolder looks for existing files before it writes
// any. The only existing file that it changes is a .gitignore, to which it adds lines.
package scaffold
