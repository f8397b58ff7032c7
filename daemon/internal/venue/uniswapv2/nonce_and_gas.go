package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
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
	// most is the highest price of any offer, and time is the timestamp of block: see rising_offers.go. A
	// ticket without them has only one offer.
	most *big.Int
	time uint64
}

const (
	ticketForm = "nonce=%d tip=%d price=%d gas=%d block=%d ahead=%d fee=%d,%d venue=%s"
	offersForm = " most=%d time=%d"
)

// String is the ticket's text in the ledger.
func (t *ticket) String() string {
	text := fmt.Sprintf(ticketForm, t.nonce, t.tip, t.price, t.gas, t.block, t.ahead, t.feeBuy, t.feeSell, t.venue)
	if t.most != nil {
		text += fmt.Sprintf(offersForm, t.most, t.time)
	}
	return text
}

var errNoTicket = errors.New("the wallet could not be read just before")

// parseTicket accepts only the output of String. For empty text it returns errNoTicket.
func parseTicket(text string) (*ticket, error) {
	if text == "" {
		return nil, errNoTicket
	}
	t := &ticket{tip: new(big.Int), price: new(big.Int)}
	_, err := fmt.Sscanf(text, ticketForm, &t.nonce, t.tip, t.price, &t.gas, &t.block, &t.ahead, &t.feeBuy,
		&t.feeSell, &t.venue)
	if at := strings.Index(text, " most="); err == nil && at >= 0 {
		t.most = new(big.Int)
		_, err = fmt.Sscanf(text[at:], offersForm, t.most, &t.time)
	}
	if err != nil || t.String() != text {
		return nil, fmt.Errorf("expected a ticket such as %q, found %q",
			"nonce=7 tip=1000000000 price=30000000000 gas=500000 block=19000000 ahead=0 fee=30,30 venue=...", text)
	}
	return t, nil
}

// newTicket returns the ticket for the wallet's next transaction.
func (v *Venue) newTicket(ctx context.Context, w *wallet) *ticket {
	t := &ticket{
		nonce:   w.nonce,
		block:   uint64(w.head.Number),
		time:    uint64(w.head.Time),
		feeBuy:  v.config.FeeBpsBuy,
		feeSell: v.config.FeeBpsSell,
		ahead:   uint64(max(-v.age(w.head), 0) / time.Second),
		venue:   v.market.fingerprint(),
	}
	t.gas, t.most = v.gasTerms(ctx, w)
	tip := w.suggestedTip
	if v.hasPosition() {
		tip = larger(tip, new(big.Int).Quo(t.most, big.NewInt(saleTipShare)))
	}
	// In a crash, the next sale must not spend more blocks on finding the tip that builders want.
	if last := v.revertedSale; last != nil && t.time <= last.time+maxWait {
		tip = larger(tip, last.tip)
	}
	t.tip, t.price = fees(w.baseFee(), tip, t.most, v.waiting(t))
	return t
}

// calldataGas covers the real limit and deadline of a sale, which take more bytes than a simulated one's.
const calldataGas = 1000

// gasTerms returns the gas limit and the highest price of the next transaction. A node accepts it only
// if the wallet can pay their product, which is usually hundreds of times what a swap costs. If the wallet
// holds coins and can't pay that, the terms are cut to what their sale needs.
func (v *Venue) gasTerms(ctx context.Context, w *wallet) (gas uint64, most *big.Int) {
	sellable := smaller(w.base, w.baseAllowed)
	if !lacks(w.native, gasCost(v.need, v.maxGasPrice())) || sellable.Sign() == 0 {
		return v.need, v.maxGasPrice()
	}
	estimate, err := v.estimateSale(ctx, sellable)
	if err != nil || estimate == 0 { // Do reports why
		return v.need, v.maxGasPrice()
	}
	// Most of the margin gives way to higher tips. The rest gives way to the present price, and last the
	// first tip does.
	withinBalance := func(price *big.Int) *big.Int { return new(big.Int).Quo(w.native, larger(price, big.NewInt(1))) }
	gasOf := func(n uint64) *big.Int { return new(big.Int).SetUint64(n + calldataGas) }
	limit := larger(withinBalance(v.maxGasPrice()), gasOf(estimate+estimate/4))
	limit = smaller(limit, gasOf(v.withMargin(estimate)))
	limit = smaller(limit, withinBalance(smaller(w.gasPrice(), v.maxGasPrice())))
	limit = larger(limit, gasOf(estimate))
	most = smaller(v.maxGasPrice(), new(big.Int).Quo(w.native, limit))
	if lacks(most, w.baseFee()) { // Do reports what is missing.
		most = v.maxGasPrice()
	}
	return limit.Uint64(), most
}

// limitedByBalance reports whether the ticket offers all that the wallet can pay, which is below the cap.
func (v *Venue) limitedByBalance(t *ticket) bool {
	return t.most != nil && t.price.Cmp(t.most) == 0 && t.most.Cmp(v.maxGasPrice()) < 0
}

// withMargin adds GasMarginBps to a node's estimate.
func (v *Venue) withMargin(estimate uint64) uint64 {
	return min(estimate, maxGas) * uint64(bpsScale+v.config.GasMarginBps) / bpsScale
}

// gasCost returns what that much gas costs at a price, in the native coin's smallest units.
func gasCost(gas uint64, price *big.Int) *big.Int {
	return new(big.Int).Mul(new(big.Int).SetUint64(gas), price)
}

const (
	// baseFeeFactor: the price covers a base fee that doubles, which takes six full blocks in a row.
	baseFeeFactor = 2
	// leastTipShare: the tip is at least this part of the base fee. A node's suggestion is from past
	// blocks, and may be 0.
	leastTipShare = 10
	// saleTipShare: a sale's first tip is at least this part of its highest price. A crash fills the
	// blocks minutes before it has raised a low base fee, so tips that follow from that fee would expire.
	saleTipShare = 100
	// raiseBps is the fee bump for replacing an earlier order with the same nonce. Nodes require at
	// least 10 %.
	raiseBps = 2_500
)

// fees returns what the next transaction pays for a unit of gas, up to most. replaced is an earlier
// transaction of the same nonce that may still be pending, or nil.
func fees(baseFee, suggestedTip, most *big.Int, replaced *ticket) (tip, price *big.Int) {
	tip = larger(suggestedTip, new(big.Int).Quo(baseFee, big.NewInt(leastTipShare)))
	tip = larger(tip, big.NewInt(1)) // Three times nothing would replace nothing.
	price = new(big.Int).Mul(baseFee, big.NewInt(baseFeeFactor))
	price.Add(price, tip)
	// A transaction at the cap could never be replaced, so the first one goes only halfway there.
	halfway := new(big.Int).Add(baseFee, tip)
	halfway.Add(halfway, most)
	price = smaller(price, halfway.Rsh(halfway, 1))
	if replaced != nil {
		tip = larger(tip, raised(replaced.tip))
		price = larger(price, raised(replaced.price))
	}
	return capped(tip, price, most)
}

// capped limits the fees to most. A transaction that could not be replaced within that limit tips all
// of it. Otherwise it could block its nonce while gas is affordable.
func capped(tip, price, most *big.Int) (_, _ *big.Int) {
	if outbid(price).Cmp(most) > 0 {
		return most, most
	}
	return smaller(tip, price), price
}

// outbid returns the least fee that replaces this one. Nodes want 10 % more.
func outbid(fee *big.Int) *big.Int {
	more := new(big.Int).Quo(fee, big.NewInt(10))
	more.Add(more, fee)
	return more.Add(more, big.NewInt(1))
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

// A gwei is 1e9 of the native coin's smallest units.
const gweiDecimals = 9

var gwei = evm.Pow10(gweiDecimals)
