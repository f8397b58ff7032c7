// Package task starts the goroutines of an agent, so that a panic in one of them does not end a
// process in which other agents guard positions. A test forbids every other way to start one.
//
// A panic goes to whoever waits for the goroutine ([Async], [Group]). If nobody does, it goes to a
// handler ([Go]), which is usually the agent's [Supervisor].
//
// Begin reading at [Go].
//
// # Limitations
//
// A panic in a library's own goroutine, and a fatal error of the runtime, still end the process.
package task
