// Package state manages the state folders of the agents that share a data folder on a host.
//
// An agent is a name, a mode and a market. Its state folder is DATA/NAME/MODE-MARKET, and holds all
// that it writes: the ledger with its key, queued commands, and the record agent.json, which tells
// other commands where its daemon listens.
//
// Start reading at [Agent]. [Selector] decides which agents of a file a command reaches.
//
// # Guarantees
//
// One daemon holds a state folder at a time, by a lock that ends with its process. No new ledger is
// begun while the data folder has real money that no daemon guards. No new Live ledger is begun on
// a key with which another has lost, unless the user names it: see [CheckBudget]. A new ledger has
// no position and no losses, so renaming an agent would otherwise abandon its coins and reset its
// limits.
//
// # Limitations
//
// Agents in different data folders do not see each other. A pod's volume belongs to one resource,
// so it is the state folder of all its modes and markets, and the Lease takes the place of the
// lock.
package state
