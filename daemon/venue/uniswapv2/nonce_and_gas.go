package uniswapv2

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/taudaemon/taudaemon/daemon/sys/evm"
)

// ticket holds the inputs of an order's transaction other than the order. Package core calls its
// text the resend token. The tick's record has it, so it is durable before the transaction is
// submitted. After a crash it reproduces the same transaction.
type ticket struct {
	// nonce is the account nonce that the transaction uses.
	nonce uint64
	// tip and price are the maximum priority fee and the maximum total fee per unit of gas, in the
	// native coin's smallest units.
	tip, price *big.Int
	// gas is the gas limit.
	gas uint64
	// block is the newest block when the ticket was created. The transaction can only be in a later
	// one.
	block uint64
	// ahead is how many seconds that block was ahead of our clock, or 0. It is added to the order's
	// expiry to give the deadline. The chain's time is at least that of its newest block, so in real
	// time the deadline is no later than the expiry.
	ahead uint64
	// feeBuy and feeSell are the pool's fee in basis points.
	feeBuy, feeSell int64
	// venue is the fingerprint of the settings that the transaction depends on.
	venue string
}

const ticketForm = "nonce=%d tip=%d price=%d gas=%d block=%d ahead=%d fee=%d,%d venue=%s"

// String is the ticket's text in the ledger.
func (t *ticket) String() string {
	return fmt.Sprintf(ticketForm, t.nonce, t.tip, t.price, t.gas, t.block, t.ahead, t.feeBuy, t.feeSell, t.venue)
}

var errNoTicket = errors.New("there is no ticket: the account could not be read at its tick")

// parseTicket accepts only the output of String. For empty text it returns errNoTicket.
func parseTicket(text string) (*ticket, error) {
	if text == "" {
		return nil, errNoTicket
	}
	t := &ticket{tip: new(big.Int), price: new(big.Int)}
	_, err := fmt.Sscanf(text, ticketForm, &t.nonce, t.tip, t.price, &t.gas, &t.block, &t.ahead, &t.feeBuy,
		&t.feeSell, &t.venue)
	if err != nil || t.String() != text {
		return nil, fmt.Errorf("expected a ticket such as %q, found %q",
			"nonce=7 tip=1000000000 price=30000000000 gas=500000 block=19000000 ahead=0 fee=30,30 venue=...", text)
	}
	return t, nil
}

const (
	// baseFeeFactor: the price covers a base fee that doubles, which takes six full blocks in a row.
	baseFeeFactor = 2
	// raiseBps is the fee bump for replacing a transaction with the same nonce. Nodes require at
	// least 10 %.
	raiseBps = 2_500
)

// fees returns what the next transaction pays for a unit of gas, at most the cap. replaced is an
// earlier transaction of the same nonce that may still be pending, or nil.
func fees(baseFee, suggestedTip, maxGasPrice *big.Int, replaced *ticket) (tip, price *big.Int) {
	tip = new(big.Int).Set(suggestedTip)
	price = new(big.Int).Mul(baseFee, big.NewInt(baseFeeFactor))
	price.Add(price, tip)
	if replaced != nil {
		tip = larger(tip, raised(replaced.tip))
		price = larger(price, raised(replaced.price))
	}
	price = smaller(price, maxGasPrice)
	return smaller(tip, price), price
}

func raised(n *big.Int) *big.Int {
	r := new(big.Int).Mul(n, big.NewInt(10_000+raiseBps))
	return r.Add(r.Quo(r, big.NewInt(10_000)), big.NewInt(1))
}

func larger(a, b *big.Int) *big.Int {
	if a.Cmp(b) >= 0 {
		return a
	}
	return b
}

func smaller(a, b *big.Int) *big.Int {
	if a.Cmp(b) <= 0 {
		return a
	}
	return b
}

// gwei is 1e9 of the native coin's smallest units.
var gwei = evm.Pow10(9)
