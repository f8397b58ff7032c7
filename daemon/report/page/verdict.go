package page

import (
	"cmp"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/report"
)

// level classifies a verdict. Only bad and warn are alarms.
type level string

const (
	bad  level = "bad"
	warn level = "warn"
	// parked is an agent that the user or their total limit has stopped, until they decide otherwise.
	parked level = "parked"
	wait   level = "wait"
	good   level = "good"
)

const nothingToDo = "Nothing to do."

// verdict is a state in a sentence or two, and what the user must do about it.
type verdict struct {
	Level level  `json:"level"`
	State string `json:"state"`
	Todo  string `json:"todo"`
}

// verdictOf returns the verdict on an agent.
func verdictOf(u explain.Units, s *report.Status) verdict {
	const seeLog = "See the daemon's log."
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
			"Correct the cause. If you halted it, run resume.",
		}
	case status.StateStopped:
		return verdict{parked, "Stopped.", "Start the daemon to trade again."}
	case status.StateOrderUnknown:
		return verdict{
			bad, "The position is unknown. A " + plain(r.UnresolvedOrder.Describe(time.Now())) + ".",
			"If that lasts, look the order up at the exchange, then run resolve.",
		}
	case status.StateSelling:
		return verdict{warn, "Selling. It keeps trying until the position is sold.", "If that lasts, run status."}
	case status.StatePaused, status.StateNotBuying:
		return notBuying(u, r)
	case status.StateBuyRequested:
		if r.BuyRequest.Approved {
			return verdict{wait, "Approved. The price has moved, so it buys only if the price comes back.", nothingToDo}
		}
		return verdict{warn, u.Question(r.BuyRequest.Quantity, r.BuyRequest.Price), "Approve or deny the buy."}
	case status.StateStrategyDown:
		return verdict{warn, "The strategy is down. It " + plain(r.StrategyOutage.String()) + ".", seeLog}
	case status.StateRunning:
		return trading(u, r)
	default:
		return verdict{bad, explain.WithDetail("Not working", plain(s.NotReady.String())) + ".", seeLog}
	}
}

func notBuying(u explain.Units, r *v1alpha1.Report) verdict {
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
				v.Todo = explain.Sentences(plain(each.Remedy))
			}
		case each == b:
			return verdict{warn, v.State, explain.Sentences(plain(each.Remedy))}
		default:
			return verdict{warn, v.State, explain.Sentences("also, "+plain(each.Message), plain(each.Remedy))}
		}
	}
	return v
}

func trading(u explain.Units, r *v1alpha1.Report) verdict {
	v := verdict{good, "Trading. No position.", nothingToDo}
	switch holds := r.Position.Quantity != "0"; {
	case r.OpenIntent:
		v.State = "Trading. Waiting for the result of an order."
	case holds && r.ExchangeStop != nil && !r.ExchangeStop.Open():
		return verdict{warn, "Holding " + u.Quantity(r.Position.Quantity) + " without a stop at the exchange.",
			"Keep the daemon running, because only it guards the position now."}
	case holds:
		v.State = "Trading. Holding " + u.Quantity(r.Position.Quantity) + "."
	}
	if r.Preflight == v1alpha1.PreflightWarning {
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

func firstTodo(agents []agentRow, of level) string {
	todo := ""
	for _, row := range agents {
		switch {
		case row.Level != of || row.Todo == "":
		case row.Todo == nothingToDo:
			todo = nothingToDo
		default:
			return row.Text + " – " + row.Todo
		}
	}
	return todo
}
