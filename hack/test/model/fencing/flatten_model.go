package fencing

// Causes of a daemon's end.
const (
	lives uint8 = iota
	background
	foreground
	orphaned
	replaced // by a rollout, a drain, or a container that is told to end: the resource stays
	leaseDeleted
)

var causes = [...]string{
	background: "resource 0 is deleted", foreground: "resource 0 is deleted in the foreground",
	orphaned: "resource 0 is deleted, and its children stay", replaced: "pod 0 is to be replaced",
	leaseDeleted: "the user deletes the Lease of resource 0",
}

// flattening is the end of a daemon that holds a position and whose resource says onStop: Flatten.
type flattening struct {
	cause        uint8
	sold         bool
	ordered      bool // the operator's command to sell is on the Lease
	lease, owned bool
	told, ended  bool  // the process was told to end; it has ended
	left         uint8 // steps in which the process may still act
	patience     uint8 // steps that the process still watches its Lease
	collected    bool  // the garbage collector has deleted the pod
	slow         uint8 // steps that the garbage collector may still take
	operator     bool
}

// flattenModel has one rule. With inAdvance, the Lease says from the start that the position is to
// be sold on deletion. A daemon that is told to end then watches for a while whether its Lease goes
// too.
type flattenModel struct{ inAdvance bool }

func (m flattenModel) next(s flattening, to func(flattening, step)) {
	if s.cause == lives {
		for cause := background; cause <= leaseDeleted; cause++ {
			n := s
			n.cause = cause
			n.owned = cause != orphaned
			n.told = cause == replaced
			n.lease = cause != leaseDeleted
			to(n, step{causes[cause], 0})
		}
		return
	}
	collecting := m.cluster(s, to)
	acting := m.daemon(s, to)
	if acting || s.ended || collecting && s.slow == 0 {
		return
	}
	n := s
	n.slow = less(s.slow)
	if s.told {
		n.patience = less(s.patience)
	}
	if s.told || !s.lease || !s.owned {
		n.left = less(s.left)
		n.ended = n.left == 0
	}
	to(n, timePasses)
}

// cluster reports whether the operator or the garbage collector can do something.
func (m flattenModel) cluster(s flattening, to func(flattening, step)) (busy bool) {
	do := func(n flattening, name string) { busy = true; to(n, step{name, 0}) }
	n := s
	if s.operator && s.lease && !s.ordered && (s.cause == background || s.cause == foreground) {
		n.ordered = true
		do(n, "the operator orders the sale")
	}
	if n = s; s.operator && !s.lease && s.cause == leaseDeleted {
		n.lease = true
		n.owned = true
		do(n, "the operator makes the Lease of resource 0")
	}
	// In the background, the finalizer holds the garbage collector back until the position is sold.
	if s.cause != foreground && (s.cause != background || !s.sold) {
		return busy
	}
	if n = s; s.lease {
		n.lease = false
		do(n, "the garbage collector deletes the Lease of resource 0")
	}
	if n = s; !s.collected {
		n.collected = true
		n.told = true
		do(n, "the garbage collector deletes pod 0")
	}
	return busy
}

// daemon reports whether the process can do something.
func (m flattenModel) daemon(s flattening, to func(flattening, step)) bool {
	n := s
	leaseGone := !s.lease || !s.owned
	switch {
	case s.ended:
		return false
	case !s.sold && (s.lease && s.ordered || m.inAdvance && leaseGone && (s.told || s.lease)):
		n.sold = true
		to(n, step{"pod 0 sells", 0})
	case s.told && (!m.inAdvance || s.sold || s.patience == 0):
		n.ended = true
		to(n, step{"pod 0 ends", 0})
	default:
		return false
	}
	return true
}

func (m flattenModel) wrong(s flattening) string {
	switch {
	case s.ended && !s.sold && s.cause <= orphaned:
		return "the resource is gone, and its position is not sold"
	case s.sold && s.cause >= replaced:
		return "a position is sold though the resource stays"
	}
	return ""
}

func (m flattenModel) show(flattening) string { return "" }
