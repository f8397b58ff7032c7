package explain

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// minedVerbs has what a mined transaction of each side has done.
var minedVerbs = map[core.Side]string{core.Buy: "bought", core.Sell: "sold", core.Burn: "burned"}

// orderNouns has the name of an order of each side.
var orderNouns = map[core.Side]string{core.Buy: "the buy", core.Sell: "the sale", core.Burn: "the burn"}

// Transaction returns a clause on how far an order's transaction has come, such as "bought in block 7,
// 1 of 2 confirmations".
func Transaction(side core.Side, t core.Transaction) string {
	inBlock := fmt.Sprintf(" in block %d, %d of %d confirmations", t.Block, t.Confirmations, t.Required)
	switch t.State {
	case core.TransactionMined:
		return minedVerbs[side] + inBlock
	case core.TransactionReverted:
		return orderNouns[side] + " failed" + inBlock
	case core.TransactionExpired:
		return orderNouns[side] + " has expired without being mined, which the next blocks will confirm"
	case core.TransactionWaiting:
	}
	return orderNouns[side] + " waits for a block"
}
