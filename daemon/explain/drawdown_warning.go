package explain

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// DrawdownFirst returns a warning, as a clause, if an agent that loses from the start reaches its
// drawdown limit before its total loss limit. Otherwise it returns "". The clause gives no advice,
// so a model may read it.
func DrawdownFirst(u Units, p *core.Params) string {
	loss, _ := p.Capital.MulBps(p.Risk.MaxDrawdownBps, fixed.Floor) // a fraction cannot overflow
	if !p.Budget.IsSet() || loss >= min(p.Budget.Total, p.Capital) {
		return ""
	}
	return fmt.Sprintf("the drawdown limit of %s (risk.maxDrawdownBps) stops the agent at a loss of %s, "+
		"before the total loss limit of %s", Percent(p.Risk.MaxDrawdownBps), u.money(loss), u.money(p.Budget.Total))
}
