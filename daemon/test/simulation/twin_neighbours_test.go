package simulation

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// neighbourCoins is what the other program has of each coin. Its stop order locks half of that.
const neighbourCoins = fixed.One

// hasNeighbours reports whether another program and another market's agent use the account of a seed.
// That is so on two days of five, on which the owner does not sell the position.
func hasNeighbours(seed uint64) bool { return seed%5 == 0 || seed%5 == 1 }

// openNeighbours gives the other program and the other market's agent a resting stop order each.
func (w *twin) openNeighbours() {
	for _, m := range w.markets {
		m.transfer(m.coin, neighbourCoins)
		m.others = neighbourCoins
	}
	w.placeNeighbourOrders(false)
}

// placeNeighbourOrders places a stop order far below the price for the other program in each market,
// and one for the other market's agent. The program's client order IDs are UUIDs.
func (w *twin) placeNeighbourOrders(cancelled bool) {
	f := foreignOrder{qty: neighbourCoins / 2, trigger: 500 * fixed.One, limit: 490 * fixed.One, cancelled: cancelled}
	for _, m := range w.markets {
		w.neighbourOrders++
		f.id = fmt.Sprintf("3f2c9b1e-8d4a-4c6f-9e7b-%012x", w.neighbourOrders)
		if w.neighbourOrders%2 == 1 { // like this, only the mark tells it from an agent's
			f.id = fmt.Sprintf("3f2c9b1e8d4a4c6f9e7b%012x", w.neighbourOrders)
		}
		m.placeForeign(f)
	}
	f.id = markedID(fmt.Sprintf("%04x", w.neighbourOrders))
	w.otherMarket.placeForeign(f)
}
