// Package tauprocess runs specs in the user's own Tau binary. It has two kinds of tau.Engine.
// [Session] keeps one process for each spec and talks to it over named pipes. [File] starts a
// process for each tick and uses ordinary files.
//
// Start reading at [New].
//
// # Generated spec
//
// The binary does not get the user's text. It gets a spec that render_spec.go writes from it:
//
//   - All paths lie within a folder of our own.
//   - The formula is on one line.
//   - The saved state becomes the initial values.
//   - Every input has a mirror, an output that repeats it.
//
// Mirrors matter for two reasons. The binary reads an input only if its value can matter, so an
// input without a mirror could get out of step. And a mirror shows whether the binary read what was
// written.
//
// The binary may hang on a spec file with bit vectors, so such specs are sent to its interactive
// mode. The generated spec must pass the checker of package lang.
//
// # Locating the binary
//
// The binary is installed on the host, or in a mounted image or claim (Options.Root). There it is
// started through that root's own loader, with that root's libraries, so the daemon's image needs
// none. Links resolve inside the root. The lookup is repeated for each start.
//
// # Guarantees
//
// If Step returns nil, every output gave exactly one valid value, and this process wrote it after
// it had the inputs of this tick. Each process has its own folder and pipes, so an old output is
// never read again.
//
// Everything else is an error, which means no verdict. Examples are a process that exits or prints
// "Error", a late or malformed output, and a mirror that differs. Exit codes are ignored, because
// the binary exits with 0 after most errors. After an error the state is unchanged. Nothing is
// retried here: package engine starts the binary again.
//
// No error quotes what the binary prints or writes. Known messages are reported in our own words
// (failure_diagnosis.go). An error may show a number that was valid for its stream.
//
// Every wait has a deadline. Close leaves no process, pipe, folder or goroutine behind. If this
// process is killed, the binary is killed too, but its folder in RunDir stays.
//
// # Limitations
//
// It does not check whether the binary's output is correct. Package shadow compares it with the
// embedded engine. It runs the binary on Linux only, and [New] returns an error elsewhere. It needs
// named pipes with deadlines, process groups and the parent-death signal.
package tauprocess
