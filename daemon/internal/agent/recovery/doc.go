// Package recovery decides which copy of its past an agent starts from. An agent in a cluster never
// starts behind what the cluster remembers. It takes the first of these that is current:
//
//  1. Its volume.
//  2. Its archive. This needs no command, and loses no buy.
//  3. Its books, which are the summary of the position and the losses in each report. The agent
//     then guards its position on a new ledger, and stays paused until the user resumes it.
//
// [Choose] is the whole decision, as a pure function. A start learns its [Situation] by trying, so
// it carries out a [Step], notes the result, and asks again. Package agent does that until a ledger
// is open, and [Resume] does it once more after the replay.
//
// The books lag and are not signed, so they never replace a ledger that has ticked. On a host
// nothing remembers the ledger, and only the venue's orders reveal an older copy of its folder.
package recovery
