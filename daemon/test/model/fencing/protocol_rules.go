package fencing

// rules say how daemons and the operator decide who may act. Each field is one part of the rules,
// and a comment says what happens without it. The zero value is how the project decided before it
// had these rules.
type rules struct {
	// releaseMark: another pod takes the Lease at once only if the last holder marked it as
	// released. Without it, an empty holder is enough.
	releaseMark bool
	// latestMark: a release mark counts only if the ledger knows no later epoch.
	latestMark bool
	// margin is how many steps a wait is longer than the lease duration that is waited for.
	margin uint8
	// knownDurations: a daemon waits for at least its own lease duration and that of the ledger's
	// last daemon. Without it, the daemon waits for the duration that the Lease names.
	knownDurations bool
	// durationCap: a duration on the Lease counts only up to the longest that is allowed.
	durationCap bool
	// operatorDuration: the operator writes the longest duration that it knows of the account into
	// a new Lease.
	operatorDuration bool
	// waitForLock: a daemon waits until the ledger's lock is free. Without it, the daemon halts.
	waitForLock bool
	// yieldLock: a daemon closes the ledger when its deadline has passed, or when it waits for a
	// Lease that it cannot reach. Without it, only the end of the process frees the lock.
	yieldLock bool
	// startOver: a daemon that lost its Lease starts over in the same process. Without it, the
	// container ends and waits for the kubelet's back-off.
	startOver bool
	// rewrite: until its deadline a holder writes its Lease again, whatever was done to the Lease.
	// Without it, an edited Lease is a lost Lease.
	rewrite bool
	// anyEpoch: a daemon goes on from any epoch that the Lease names. Without it, the largest
	// number of leaseTransitions ends the container.
	anyEpoch bool
	// oldestFirst: an account belongs to the oldest resource that names it.
	oldestFirst bool
	// oneLease: the operator makes a Lease only while no other Lease of that account exists.
	// Without oldestFirst and oneLease, the operator remembers who has the account.
	oneLease bool
	// ownedOnly: a Lease without an owner is neither taken nor renewed.
	ownedOnly bool
	// firstReleased: the first Lease of a resource that never had a volume is made with a release
	// mark. So a first start does not wait. No test needs this part: it costs no safety.
	firstReleased bool
	// longestIfUnreadable: a daemon that cannot read its configuration waits for the longest
	// duration that is allowed. Without it, the daemon waits for the default duration.
	longestIfUnreadable bool
}

// scenario says which pods there are, and what may happen to them.
type scenario struct {
	pods         [slots]uint8 // the resource of each pod slot, or none
	sharedLock   bool         // one file lock holds on all nodes
	oneAccount   bool         // both resources name the same account
	slowRequests bool         // a request may arrive later than it was sent, and its answer may be lost
	stopped      bool         // processes are stopped and continued
	deleted      bool         // Leases are deleted
	edited       bool         // holder, duration and epoch of Leases are edited
	restored     bool         // an old copy of the Lease is written over the Lease
	newVolume    bool         // the volume is replaced by an empty volume
	durations    bool         // the configured lease duration changes
	unreadable   bool         // a configuration cannot be read: the daemon only takes the Lease to report
	operatorAway bool         // the operator goes away and comes back
	lateOperator bool         // an operator that was held up makes a Lease that it had decided on before
	promptly     bool         // operator and garbage collector work before time passes
	resources    bool         // resources are deleted and recreated
	orphans      bool         // resources are deleted and their children are kept
	forever      bool         // Leases are deleted and edited for ever, and nothing else happens
	bound        uint8        // steps that a position may be alone while all is well
}
