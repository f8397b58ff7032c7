package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// CheckBudget returns an error if c would begin a Live ledger, and with it a new budget, while another
// Live ledger of the data folder may have the same key and has a loss. --new-budget allows that for
// the one agent that it names. So a flag that stays in a service file does not allow the next name.
//
// An agent that has a ledger always starts, because it may have a position to guard. The losses
// of the agents in its own file are no obstacle, because those still count.
func CheckBudget(c *config.Config) error {
	own := agentspec.IdentityOf(c.Resource)
	if own.Mode != agentspec.Live || c.NewBudget || mayHoldLedger(LedgerOf(c)) {
		return nil
	}
	var losses []string
	// Unreadable folders are ignored: they belong to another user, who has other API keys.
	agents, _ := listOnly(c.Paths.DataRoot, func(id agentspec.Identity) bool {
		return id.Mode == agentspec.Live && !slices.Contains(c.Portfolio, id)
	})
	for _, a := range agents {
		if loss := a.lossWithKeyOf(c); loss != "" {
			losses = append(losses, fmt.Sprintf("%s %s", a.Identity, loss))
		}
	}
	if len(losses) == 0 {
		return nil
	}
	refusal := fmt.Errorf("%s: no new budget is begun on a key or wallet that may have losses", own)
	return fmt.Errorf("%w\n%s\nto continue that budget, set the name and the market back; "+
		"to add a budget to it, run once with --new-budget %s", refusal, strings.Join(losses, "\n"), own.Path())
}

// lossWithKeyOf describes a Live agent's loss if it may have the key of c, or returns "".
// The day's loss is taken as of its last tick, because a loss expires only at a tick whose clock
// was confirmed.
func (a *Agent) lossWithKeyOf(c *config.Config) string {
	head, err := replay.Head(a.LedgerDir)
	if err != nil {
		return fmt.Sprintf("has a ledger that can't be read (%v)", err)
	}
	if head.Boot == nil || !c.MayShareKey(head.Boot) {
		return ""
	}
	inDay := head.State.Losses.Lost()
	inAll := max(head.State.LostInAll(), 0)
	if inDay == 0 && inAll == 0 {
		return ""
	}
	u := explain.UnitsOf(string(a.Market))
	return fmt.Sprintf("has lost %s in its last 24 hours, and %s in all",
		u.Money(inDay.String()), u.Money(inAll.String()))
}
