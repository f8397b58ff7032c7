// Package agent is the lifecycle of the daemon's process. [Run] loads the configuration, recovers
// the ledger, takes the Lease, runs the loop, and then stops or stays halted. Its main files:
//
//	start.go       wiring, in the order of startup
//	host.go        the parts of the machine that a simulation replaces
//	member.go      sharing the process with other agents
//	home.go        locking the state folder outside Kubernetes
//	disk.go        timeouts for the ledger's disk
//	setup.go       reading the specs and the sources
//	specs.go       keeping the specs that opened a position
//	proof.go       the proof of edited specs
//	venues.go      the venue of mode Live
//	guard.go       starting despite a fault, to guard a position
//	serve.go       the HTTP server and the dashboard
//	strategy.go    the user's strategy, and what its sandbox hides
//	leadership.go  taking the Lease
//	apikey.go      one agent for each API key
//	recover.go     reading the Lease, and opening and replaying the ledger
//	stop.go        closing, releasing the Lease, and deciding whether to start over
//	close.go       what a run must close, in the order of shutdown
//	halted.go      serving and reporting while the agent must not tick
//
// # Guarantees
//
// No record is written and no order is submitted before the Lease is held. The ledger is opened
// only if it is consistent with the highest head known outside it, unless the user has accepted
// another ledger.
//
// In a pod, the process does not exit on an error that a restart cannot fix. It halts, keeps
// serving, and reports why. After losing the Lease it closes the ledger and starts over within the
// process, which avoids the container's restart backoff. See docs/internals/fencing.md for the fencing
// rules.
//
// # Limitations
//
// Outside Kubernetes, only the ledger's file lock keeps a second daemon from trading.
package agent
