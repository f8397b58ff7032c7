// Package controllers is the operator. It turns each TauDaemon into one pod that runs taud, and it
// is the only writer of the resource's status. CONTRIBUTING.md says which file decides what.
//
// A pass has phases, and each phase has a file: load, finalize, observe, decide, apply, status,
// events. Observe only reads. Decide and status are pure functions. Apply sends a server-side apply
// only where the live object differs, so a pass over an unchanged resource sends no write request
// at all. The cache keeps little more of the children than their resource versions. So they are
// compared only when one of them or the resource has changed.
//
// # What it promises
//
//   - The operator never writes to an object that it did not make. A child that lost its owner is
//     taken over again if it carries our label and our field manager.
//   - The pod template changes only after package config accepted the configuration and
//     updatePolicy allows the change. A rollout deletes the old pod once, with its grace period,
//     and never runs two.
//   - A new operator restarts no agent, unless it makes another pod template of the same spec. That
//     counts as a new version of the daemon, as a new image does. It reaches a few agents at a
//     time. With updatePolicy Automatic, an agent that holds a position is left alone for up to a
//     day. Then it restarts and keeps the position. Before a pod is replaced, the daemon is ordered
//     to buy nothing.
//   - Another mode or market begins only when no pod runs, and after Live only when the position is
//     sold. Each has a ledger of its own.
//   - A stale or foreign report never shows as Ready=True.
//   - A command is an annotation. It makes no new generation and restarts nothing.
//   - status.ledger never goes back. It shows only heads that the pinned key signed and that are
//     proven to continue all heads before (package witness). Another head goes to
//     status.refusedHead, and the daemon is ordered to halt.
//   - A venue account belongs to the eldest resource that names it. The operator makes a Lease for
//     a Live resource only while no other resource has a Lease of the same account, in any
//     namespace that the operator serves.
//   - The operator never has a volume claim deleted that ever held a live ledger.
//
// # What a ledger head costs
//
// A report is proven from the report that it replaces, which the operator has witnessed. So the
// usual report costs one write of status. If the operator missed a report, it writes to the Lease
// which head it wants a proof from, and the next stored report answers. The anchor on the volume
// claim is written every ten minutes. A first head, a new key, a new origin and an orderly stop are
// written at once. There is one anchor for each ledger on the volume.
//
// # A user's own specs
//
// The operator copies the specs of spec.engine.specs into the agent's own ConfigMap. So an edit is
// a new template under updatePolicy, and a pod never sees its specs change. The operator does not
// watch the user's ConfigMap. It reads it when the resource changes and every minute, or every ten
// seconds while the ConfigMap is missing or refused.
//
// # Where that ends
//
// Except for the ledger's head, a report of the current pod is believed as it is. A resource that
// is deleted and made anew knows the ledger as of the claim's anchor. The operator can't call back
// a request that a daemon sent to a venue. It tells Kraken accounts apart only by the Secret's
// name, because it can't read Secrets. If an edit that can change the pod comes together with a new
// operator, the edit counts as the reason of a new template. Then the agent restarts at once.
package controllers
