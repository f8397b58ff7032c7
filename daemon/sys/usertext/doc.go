// Package usertext turns a file that a user saved into UTF-8 text, and bounds what is read.
//
// A byte order mark, as Notepad, PowerShell and Excel write it, selects UTF-8 or UTF-16 and is
// dropped. Without one the bytes stay as they are, so the digest of such a text is that of its
// file. Nothing is guessed, and line endings are left to the parser.
//
// Begin reading at [ReadFile].
package usertext
