package uniswapv2

import (
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a sale or a burn that misses a block: it is offered again with three
// times the tip. All offers follow from the ticket, so they need no record, and any process can find
// them. They share one nonce, so at most one is mined.
//
// All of a sale's offers miss only if builders want a tip of over 27 % of maxGasPriceGwei, or if
// the base fee rises fivefold within a minute. The sale then waits for its expiry.

// These two constants are part of a ticket's meaning. With other values, an upgrade would lose the
// offers of an open order.
const (
	maxOffers = 4
	tipFactor = 3
)

// fairChance is how many seconds of the chain's time each offer gets. It is just below Ethereum's block
// time. On a faster chain, an offer for each block would reach the cap before the first one has arrived.
const fairChance = 10

// offers holds the transactions of one order, in the order of their tips. It is never empty.
type offers []*orderTx

// offersOf returns the order's transactions, beginning with first.
func (v *Venue) offersOf(o *venue.Order, first *orderTx) (all offers, err error) {
	all = offers{first}
	if o.Side == core.Buy || first.most == nil {
		return all, nil
	}
	for last := first; len(all) < maxOffers && last.price.Cmp(last.most) < 0; last = all[len(all)-1] {
		next := *last
		next.ticket = new(*last.ticket)
		tip := new(big.Int).Mul(last.tip, big.NewInt(tipFactor))
		price := new(big.Int).Add(last.price, new(big.Int).Sub(tip, last.tip))
		next.tip, next.price = capped(tip, larger(price, outbid(last.price)), last.most)
		next.tx, err = v.market.sign(v.key, next.ticket, *first.tx.To(), first.tx.Data())
		if err != nil {
			return nil, err
		}
		all = append(all, &next)
	}
	return all, nil
}

// due returns the offer for the block after head.
func (all offers) due(head *evm.Head) *orderTx {
	missedBlocks := int64(head.Number) - int64(all[0].block)
	chances := (int64(head.Time) - int64(all[0].time)) / fairChance
	return all[max(min(missedBlocks, chances, int64(len(all)-1)), 0)]
}

// has reports whether one of the offers has that hash.
func (all offers) has(hash common.Hash) bool {
	return slices.ContainsFunc(all, func(m *orderTx) bool { return m.tx.Hash() == hash })
}

func (all offers) hashes() core.Hashes {
	var hashes []string
	for _, m := range all {
		hashes = append(hashes, m.tx.Hash().Hex())
	}
	return core.HashesOf(hashes)
}

// receipts has a receipt or nil for each offer.
type receipts [maxOffers]*receipt

// calls returns the calls that fill r.
func (r *receipts) calls(all offers) (calls []*evm.Call) {
	for i, offer := range all {
		calls = append(calls, receiptCall(offer.tx.Hash(), &r[i]))
	}
	return calls
}

// mined returns the index of the offer that has a receipt, or -1.
func (r *receipts) mined() int {
	return slices.IndexFunc(r[:], func(found *receipt) bool { return found != nil })
}
