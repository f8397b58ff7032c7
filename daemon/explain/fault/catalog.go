package fault

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// Code names a problem, a block or an anomaly. Most blocks have their codes in package reason.
type Code = reason.Code

// Row is all that a screen or a notification needs to know about one code.
type Row struct {
	Consequence Consequence
	// Cause is a clause that completes "because". Remedy is a clause with the user's next step.
	Cause, Remedy string
	// Help is what docs/reference/codes.md adds to the cause and the remedy. It is Markdown in full
	// sentences, with links that are relative to that page. No message shows it.
	Help string
	// Command is the subcommand that Remedy asks for, such as resume, or "".
	Command string
	// AllClear is the sentence that announces the end of the fault. If it is "", the alarm is quoted.
	AllClear string
	Ends     Ending
	// Block is the fault's rank among the reasons not to buy.
	Block BlockKind

	// SameAs is the code for which this one is only another name.
	SameAs Code
	// Explains lists the codes that need no mention beside this one. The relation is not transitive.
	Explains []Code

	Notify Urgency
	Outage Role
	// OwnDetail is true if the problem's detail quotes nobody, so that a notification may include it.
	OwnDetail bool
	// NamesSources is true if the problem's detail, and its notification, name the price sources that fail or disagree.
	NamesSources bool
	// Persists is true for the reason of a quarantine that is a state, and not a single event, so that a later
	// tick shows whether it is over.
	Persists bool
	// Tolerated is true if the fault endangers a position, but stops still sell it in most cases.
	Tolerated bool
	// PreventsSale is true for an anomaly that shows that the position can't be sold.
	PreventsSale bool
	// HasHashes is true if the detail of a halt is too technical for an Event.
	HasHashes bool
	// HoldsUpgrade is true if the fault keeps the agent's rollout slot although it endangers no position.
	HoldsUpgrade bool
}

// Consequence is what a fault does to the agent.
type Consequence struct {
	// Clause begins each message about the fault.
	Clause string
	// Endangers is true if a position may not be sold in time.
	Endangers bool
	// StopsHeartbeat is true if the agent does not work. An agent that only may not buy still works.
	StopsHeartbeat bool
}

// These are the consequences that several faults share.
var (
	cannotTrade = Consequence{Clause: "the agent can neither buy nor sell", Endangers: true, StopsHeartbeat: true}
	cannotSell  = Consequence{Clause: "the agent can't sell", Endangers: true, StopsHeartbeat: true}
	cannotSwap  = Consequence{Clause: "the agent can't make its next swap", Endangers: true, StopsHeartbeat: true}
	notSold     = Consequence{Clause: "the position is not sold yet", Endangers: true, StopsHeartbeat: true}
	noSignals   = Consequence{Clause: "the agent gets no trading signals", StopsHeartbeat: true}
	buysNothing = Consequence{Clause: "the agent buys nothing"}
	quarantined = Consequence{Clause: "the agent sells any position and stops buying"}
)

// Ending says whether a fault needs the user.
type Ending int

const (
	// MayEnd is for a fault that often ends by itself, such as an outage. The user should look if it lasts.
	MayEnd Ending = iota
	// ByItself is for a limit that does its job, and needs nobody.
	ByItself
	// ByUser is for a fault that lasts until the user acts. Such a problem makes the agent Stalled.
	ByUser
)

// BlockKind classifies a block, from the most to the least important. See v1alpha1.BlockKind.
type BlockKind int

// The kinds of blocks. Limit is the zero value, so an unknown block is never shown as harmless.
const (
	Pause BlockKind = iota - 1
	Limit
	Trade
)

// Urgency says when the owner is notified of a fault.
type Urgency int

const (
	// AfterGrace waits long enough to ignore the transient faults of a start, an update or an exit.
	AfterGrace Urgency = iota
	// AtOnce is for a pause, and for a problem that has already lasted when a report lists it.
	AtOnce
	// Never is for a fault that is over at once, or that has a notification of its own.
	Never
)

// Role is how a fault relates to an outage.
type Role int

const (
	// Unrelated faults are always announced.
	Unrelated Role = iota
	// Symptom shows that the network, the clock, the price sources or the venue have failed.
	Symptom
	// SideEffect may result from an outage, or have a cause of its own.
	SideEffect
	// Lookalike has the symptoms of an outage, but waiting does not end it.
	Lookalike
)

// catalog has every row but those of the halts.
var catalog = merge(problems, blocks, warnings, anomalies, podStates)

func merge(groups ...map[Code]Row) map[Code]Row {
	all := map[Code]Row{}
	for _, group := range groups {
		for code, row := range group {
			all[code] = row
		}
	}
	return all
}

// Of returns the row of a code. It returns the zero Row for an unknown code.
func Of[C ~string](code C) Row { return catalog[Code(code)] }

// Pages reports whether the fault is worth waking the owner of a position.
func (r Row) Pages() bool { return r.Consequence.Endangers && !r.Tolerated || r.PreventsSale }

// Statement returns the consequence and the cause in one clause, or "" for the zero Row.
func (r Row) Statement() string {
	if r.Consequence.Clause == "" {
		return r.Cause
	}
	return r.Consequence.Clause + ", because " + r.Cause
}

// Message returns the statement, any detail in parentheses, and the remedy. It returns "" for the zero Row.
func (r Row) Message(detail string) string {
	switch {
	case r.Cause == "":
		return ""
	case detail == "":
		return r.Statement() + "; " + r.Remedy
	}
	return r.Statement() + " (" + detail + "); " + r.Remedy
}

// Subject returns the usual name of what a code stands for.
func Subject[C ~string](code C) Code { return cmp.Or(Of(code).SameAs, Code(code)) }

// Explains reports whether effect follows from cause, and so needs no mention beside it.
func Explains[C, E ~string](cause C, effect E) bool {
	return slices.Contains(Of(cause).Explains, Subject(effect))
}

// Covers reports whether cause explains effect, or is the same fault.
func Covers[C, E ~string](cause C, effect E) bool {
	return Subject(cause) == Subject(effect) || Explains(cause, effect)
}

// NotBuying gives a clause as the reason for a block. The result is a sentence without its full stop.
func NotBuying(cause string) string { return "Not buying, because " + cause }
