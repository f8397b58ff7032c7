package dashboard

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/report"
)

// This file decides whether the user must act. A fault is an alarm. A limit that blocks buys as
// intended is not, nor is a pause that the user has ordered.

// level classifies a verdict. Only bad and warn are alarms.
type level string

const (
	bad  level = "bad"
	warn level = "warn"
	// parked means that the user or the total loss limit has stopped the agent, until the user
	// acts.
	parked level = "parked"
	wait   level = "wait"
	good   level = "good"
)

const (
	nothingToDo = "Nothing to do."
	seeLog      = "See the daemon's log."
)

// verdict is a state in a sentence or two, and what the user must do about it.
type verdict struct {
	Level level  `json:"level"`
	State string `json:"state"`
	Todo  string `json:"todo"`
}

// verdictOf returns the verdict on an agent.
func verdictOf(u explain.Units, s *report.Status) verdict {
	r := s.Report
	switch s.State() {
	case status.StateStarting:
		if r == nil {
			return verdict{wait, explain.Sentences("starting", plain(s.NotReady.Detail)), ""}
		}
		return verdict{wait, "Starting. Waiting for the first tick.", ""}
	case status.StateHalted:
		return verdict{
			bad, explain.WithDetail("Halted, so it neither buys nor sells", plain(r.Message)) + ".",
			"Correct the cause. If you halted it, run " + commandLine(s, "resume") + ".",
		}
	case status.StateStopped:
		return verdict{parked, "Stopped.", "Start the daemon to trade again."}
	case status.StateOrderUnknown:
		if stop := r.ExchangeStop; stop.Open() && stop.OrderID == r.UnresolvedOrder.ID {
			return verdict{
				warn, "The exchange does not confirm the stop order, so the position is unknown.",
				"If that lasts, check the network, and look the order up at the exchange.",
			}
		}
		return verdict{
			bad, "The position is unknown. A " + plain(r.UnresolvedOrder.Describe(time.Now())) + ".",
			"If that lasts, look the order up at the exchange, then run " + commandLine(s, "resolve") + ".",
		}
	case status.StateUnguarded:
		todo := status.WriteOff(&r.Quarantine, commandLine(s, "resume"))
		return verdict{bad, status.Unguarded(u, &r.Position), explain.Sentences(todo)}
	case status.StateSelling:
		return verdict{
			warn, "Selling. It keeps trying until the position is sold.",
			"If that lasts, run " + commandLine(s, "status") + ".",
		}
	case status.StatePaused, status.StateNotBuying:
		return withConcerns(notBuying(u, s), u, r)
	case status.StateBuyRequested:
		if r.BuyRequest.Approved {
			return verdict{wait, "Approved. The price has moved, so it buys only if the price comes back.", nothingToDo}
		}
		return verdict{warn, u.Question(r.BuyRequest.Quantity, r.BuyRequest.Price), "Approve or deny the buy."}
	case status.StateStrategyDown:
		return withConcerns(verdict{}, u, r)
	case status.StateRunning:
		return withConcerns(verdict{good, trading(u, r), nothingToDo}, u, r)
	default:
		return verdict{bad, explain.WithDetail("Not working", plain(s.NotReady.String())) + ".", seeLog}
	}
}

// commandLine returns the command for a verb. Only a daemon in a cluster has a Lease.
func commandLine(s *report.Status, verb string) string {
	if s.LeaseMarginMillis != nil {
		return "kubectl tau " + verb + " " + s.Name
	}
	return "taud " + verb
}

// remedy returns how a block ends, in a sentence.
func remedy(s *report.Status, b *v1alpha1.Block) string {
	switch q := &s.Report.Quarantine; {
	case b.Code == string(reason.Paused), b.Code == string(reason.Flatten):
		return "To trade again, run " + commandLine(s, "resume") + "."
	case b.Code == string(reason.Quarantined) && q.Release == v1alpha1.ReleaseManual:
		return "Review its cause, then run " + commandLine(s, "resume") + " --incident " + q.Incident + "."
	}
	return explain.Sentences(plain(b.Remedy))
}

func notBuying(u explain.Units, s *report.Status) verdict {
	r := s.Report
	b := r.Blocked()
	code := reason.Code(b.Code)
	atLimit := status.DescribeLosses(u, r.Losses, time.Now(), "flatten").NotBuying(code)
	v := verdict{State: cmp.Or(atLimit, explain.Sentences("not buying, because "+plain(b.Cause())))}
	if code == reason.Quarantined && r.Quarantine.Active {
		v.State = "In quarantine and not buying, because " + explain.Meaning(core.Code(r.Quarantine.Reason)) + "."
	}
	v.Level = good
	v.Todo = nothingToDo
	for _, each := range r.Blocks { // a limit that works must not hide a fault
		switch code := reason.Code(each.Code); {
		case each.Kind == v1alpha1.BlockTrade, explain.EndsByItself(code):
		case code == reason.Paused, code == reason.Flatten, code == reason.KillSwitch, code == reason.MaxTotalLoss:
			if v.Level == good {
				v.Level = parked
				v.Todo = remedy(s, &each)
			}
		case each == b:
			return verdict{warn, v.State, remedy(s, &each)}
		default:
			return verdict{warn, v.State, explain.Sentences("also, "+plain(each.Message), remedy(s, &each))}
		}
	}
	return v
}

func trading(u explain.Units, r *v1alpha1.Report) string {
	switch {
	case r.OpenIntent:
		return "Trading. Waiting for the result of an order."
	case r.Position.Quantity != "0":
		return "Trading. Holding " + u.Quantity(r.Position.Quantity) + "."
	}
	return "Trading. No position."
}

// withConcerns turns v into a warning if r shows a fault that blocks no buy, such as a missing
// exchange stop. An existing warning is kept.
func withConcerns(v verdict, u explain.Units, r *v1alpha1.Report) verdict {
	lacksStop := r.ExchangeStop != nil && !r.ExchangeStop.Open() && !r.OpenIntent
	switch {
	case v.Level == warn:
	case r.StrategyOutage != nil:
		return verdict{warn, "The strategy is down. It " + plain(r.StrategyOutage.String()) + ".", seeLog}
	case r.Position.Quantity != "0" && lacksStop:
		return verdict{
			warn, "Holding " + u.Quantity(r.Position.Quantity) + " without a stop at the exchange.",
			"Keep the daemon running, because only it guards the position now.",
		}
	case v.Level == good && r.Preflight == v1alpha1.PreflightWarning:
		v.Todo = "Read the warnings under “Checks before live trading”."
	}
	return v
}

// verdictOfAll returns the verdict on an account. It names the agents of the worst level, and what to do
// about the first of them.
func verdictOfAll(agents []agentRow) verdict {
	for _, worst := range []verdict{
		{Level: bad, State: "Not working: "},
		{Level: warn, State: "Needs attention: "},
		{Level: parked, State: "Stopped until you decide: "},
		{Level: wait, State: "Waiting: "},
	} {
		var names []string
		for _, row := range agents {
			if row.Level == worst.Level {
				names = append(names, row.Text)
			}
		}
		if len(names) > 0 {
			return verdict{worst.Level, worst.State + strings.Join(names, ", "), firstTodo(agents, worst.Level)}
		}
	}
	return verdict{good, "All agents are working.", firstTodo(agents, good)}
}

// firstTodo returns the advice for the agents at that level. If their advice differs, it returns
// that of the first agent that needs action, with its name.
func firstTodo(agents []agentRow, of level) string {
	agents = slices.DeleteFunc(slices.Clone(agents), func(row agentRow) bool { return row.Level != of })
	if !slices.ContainsFunc(agents, func(row agentRow) bool { return row.Todo != agents[0].Todo }) {
		return agents[0].Todo
	}
	for _, row := range agents {
		if row.Todo != "" && row.Todo != nothingToDo {
			return row.Text + " – " + row.Todo
		}
	}
	return ""
}
