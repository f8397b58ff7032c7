// Package controlcmd names the commands with which a user stops an agent, resumes it, or sells a
// part of its position. The command line, the annotation, the request file and the ledger all use
// this type. It needs only the standard library, so that the API and the daemon's core can import
// it.
//
// [State.Apply] is the one definition of what pause, flatten, halt and resume do in each state, so
// begin reading there. It refuses an unknown command. Its caller must check that a command names
// the current incident or position.
package controlcmd
