// Package scaffold is the command taud init. It writes a folder with a manifest and its strategy, and
// overwrites no file.
package scaffold
