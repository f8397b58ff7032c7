package uniswapv2

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Do implements venue.Venue. It sends the order's transaction if the node expects it to succeed and
// does not have it yet.
func (v *Venue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	m, err := v.build(ctx, &o)
	if err == nil {
		err = v.preflight(ctx, &o, m)
	}
	switch {
	case errors.Is(err, errKnown):
		return v.query(ctx, &o, false)
	case err != nil:
		return unsent(o.Side, err)
	}
	return v.send(ctx, &o, m)
}

// The errors of preflight that unsent tells apart.
var (
	// errKnown means that the node already has this exact transaction.
	errKnown = errors.New("the node has it already")
	// errBeyondLimit means that the swap would revert because of its limit.
	errBeyondLimit = errors.New("the pool's price is beyond the order's limit")
)

// passingError is a cause that may pass by itself, such as an outage or the price of gas.
type passingError struct{ error }

// shortfallError is a cause that the status shows with its remedy, or a buy that MaxBuyGas or
// MaxDiscountBps forbids.
type shortfallError struct{ error }

// unsent returns the status of an order that preflight has failed with err. Only a Rejected order whose
// cause does not pass starts a quarantine.
func unsent(side core.Side, err error) venue.OrderStatus {
	if errors.Is(err, errBeyondLimit) { // as an order that meets no offer at an exchange
		return venue.OrderStatus{Result: core.Cancelled, Reason: err.Error()}
	}
	_, short := errors.AsType[shortfallError](err)
	if short && side == core.Buy {
		return venue.OrderStatus{Result: core.Cancelled}.Unsent(err.Error())
	}
	_, passes := errors.AsType[passingError](err)
	_, used := errors.AsType[*usedError](err)
	transient := short || passes || errors.Is(err, errNoTicket)
	return venue.OrderStatus{Result: core.Rejected, Replay: used, Transient: transient}.Unsent(err.Error())
}

// usedError reports that the ticket's nonce, which was free when the ticket was created, has been
// used. Another client is using the account.
type usedError struct{ expected, found uint64 }

// Error names both nonces.
func (e *usedError) Error() string {
	return fmt.Sprintf("expected the account's next nonce to be the ticket's %d, found %d", e.expected, e.found)
}

// build returns the order's transaction. It first loads the chain's metadata if necessary.
func (v *Venue) build(ctx context.Context, o *venue.Order) (*orderTx, error) {
	if err := v.ready(ctx); err != nil {
		v.nodeErr = err
		return nil, passingError{err}
	}
	return v.market.build(o, v.key)
}

// preflight returns an error if the transaction would not succeed. It runs before submission. For a
// buy it also checks that the position could be sold again.
func (v *Venue) preflight(ctx context.Context, o *venue.Order, m *orderTx) error {
	var (
		gas  hexutil.Uint64
		held *struct{}
	)
	if o.Side == core.Buy {
		v.lastBuy = buyTerms{qty: m.minOut, cost: m.maxIn}
	}
	estimate := v.estimateCall(*m.tx.To(), m.tx.Data(), &gas)
	// A node that is still indexing fails the lookup. The nonce alone prevents a second execution.
	w, err := v.readWallet(ctx, transactionCall(m.tx.Hash(), &held), estimate)
	switch {
	case err != nil:
		return passingError{err}
	case held != nil:
		return errKnown
	case w.nonce > m.nonce:
		return &usedError{m.nonce, w.nonce}
	case w.nonce < m.nonce:
		return passingError{fmt.Errorf("expected the account's next nonce to be the ticket's %d, found %d: "+
			"the node is behind, or the chain was reorganised", m.nonce, w.nonce)}
	}
	beyondLimit := slices.Contains(limitReverts, evm.RevertReason(estimate.Err))
	if o.Side == core.Sell && !beyondLimit {
		v.noteSale(min(uint64(gas), maxGas), estimate.Err)
	}
	if err := cmp.Or(v.enough(o.Side, m, w), v.inTime(m, w.head)); err != nil {
		return err
	}
	switch revert := revertOf(estimate.Err); {
	case beyondLimit:
		return errBeyondLimit
	case revert != "":
		return errors.New(revert)
	case estimate.Err != nil:
		return passingError{estimate.Err}
	}
	return cmp.Or(v.enoughGas(o.Side, m, uint64(gas)), v.withinGasBudget(o, m, uint64(gas)), v.nearMarket(ctx, o))
}

// nearMarket returns an error for a buy in a pool that is far cheaper than the sources. Anyone who trades
// ahead of that buy could take the whole difference, and no sale would accept the pool's price afterwards.
func (v *Venue) nearMarket(ctx context.Context, o *venue.Order) error {
	if o.Side != core.Buy || v.config.MaxDiscountBps == 0 {
		return nil
	}
	price, err := v.Bid(ctx, 0)
	if err != nil {
		return passingError{err}
	}
	least, err := guard.LimitBelow(o.Reference, v.config.MaxDiscountBps)
	if err != nil || price >= least {
		return err
	}
	var units explain.Units
	return shortfallError{fmt.Errorf("the pool's price is %s and the market's is %s, so the coins could not be sold",
		units.Price(price.String()), units.Price(o.Reference.String()))}
}

// limitReverts are the router's reasons for a sale and for a buy that miss their limit.
var limitReverts = []string{"UniswapV2Router: INSUFFICIENT_OUTPUT_AMOUNT", "UniswapV2Router: EXCESSIVE_INPUT_AMOUNT"}

func transactionCall(hash common.Hash, into **struct{}) *evm.Call {
	return &evm.Call{Method: "eth_getTransactionByHash", Args: []any{hash}, Result: into}
}

// inTime returns an error if the next block cannot include the transaction.
func (v *Venue) inTime(m *orderTx, head *evm.Head) error {
	blockTime := max(v.blockTime, time.Second) // Timestamps are whole seconds.
	// The deadline was extended by the chain's lead over our clock. If that lead has shrunk, the
	// order could execute after the Lease expires.
	ahead := time.Duration(m.ahead) * time.Second
	if m.deadline != 0 && ahead > 0 && v.age(head)+ahead > 2*blockTime {
		return passingError{fmt.Errorf("expected the chain %v ahead of our clock, as in the ticket, found %v: "+
			"the clock was set, or blocks are late", ahead, -v.age(head).Round(time.Second))}
	}
	next := uint64(head.Time) + uint64((blockTime+time.Second-1)/time.Second)
	if m.deadline != 0 && m.deadline < next {
		return passingError{fmt.Errorf("it would expire %d s before the next block", next-m.deadline)}
	}
	if baseFee := head.BaseFee.ToInt(); m.price.Cmp(baseFee) < 0 {
		return passingError{fmt.Errorf("gas has risen to %s gwei, and the order offers at most %s",
			inGwei(baseFee), inGwei(m.price))}
	}
	return nil
}

// enough returns an error if gas is too expensive, if the account has too little of the native coin or
// of the token, or if the router has too small an allowance.
func (v *Venue) enough(side core.Side, m *orderTx, w *wallet) error {
	n := needs{gas: gasCost(m.gas, m.price), purpose: "a burn"}
	balance := w.quote
	decimals := v.market.quoteDecimals
	switch side {
	case core.Buy:
		n = v.needsOfBuy(v.lastBuy, m.price)
	case core.Sell:
		n.purpose = "a sale"
		n.baseAllowed = m.maxIn
		balance = w.base
		decimals = v.market.baseDecimals
	case core.Burn:
	}
	if lacks(balance, m.maxIn) {
		return fmt.Errorf("the order needs %s of a token, and the wallet holds %s",
			inTokens(m.maxIn, decimals), inTokens(balance, decimals))
	}
	found := v.shortfalls(w, n)
	if why := cmp.Or(found.GasPrice, found.Allowance, found.GasBalance); why != "" {
		return shortfallError{errors.New(why)}
	}
	return nil
}

// enoughGas returns an error if the transaction's gas limit is below the node's estimate plus the
// margin. It then raises the limit for the next order. A sale whose limit was cut to what the wallet can
// pay does without the margin: see gasTerms.
func (v *Venue) enoughGas(side core.Side, m *orderTx, estimate uint64) error {
	need := v.withMargin(estimate)
	if need <= m.gas || side == core.Sell && m.gas < v.need && estimate <= m.gas {
		return nil
	}
	v.need = min(max(v.need, need), maxGas)
	return passingError{fmt.Errorf("expected a gas limit of at least %d (the node's estimate of %d and the margin), "+
		"found the ticket's %d; the next one has more", need, estimate, m.gas)}
}

// withinGasBudget returns an error if a buy could cost more than the loss limits have reserved for its
// gas. A sale never waits for cheaper gas.
func (v *Venue) withinGasBudget(o *venue.Order, m *orderTx, estimate uint64) error {
	if o.Side != core.Buy || v.config.MaxBuyGas == 0 {
		return nil
	}
	cost, err := inQuote(gasCost(estimate, m.price), cmp.Or(v.config.NativePrice, o.Reference))
	if err != nil || cost <= v.config.MaxBuyGas {
		return err
	}
	return shortfallError{fmt.Errorf("its gas could cost %s, and economics.gasUnitCost is %s",
		explain.Units{}.Quantity(cost.String()), v.config.MaxBuyGas)}
}

// allowed returns an error if the owner of the account's key does not allow the transaction. It
// counts a buy toward the day's limit.
func (v *Venue) allowed(o *venue.Order, m *orderTx) error {
	node, err := v.config.Secret.URL(v.config.RPCURL)
	if err != nil {
		return err
	}
	if _, err := v.config.KeyFile.For(node.Reveal()); err != nil {
		return err
	}
	t := v.transaction()
	if o.Side == core.Burn {
		t.Router = ""
		t.BurnTo = v.market.quote.Hex()
		if v.market.burnTo != nil {
			t.BurnTo = v.market.burnTo.Hex()
		}
	}
	if err := v.config.KeyFile.Sign(t); err != nil || o.Side == core.Sell {
		return err
	}
	budget := v.spendLimit()
	if err := cmp.Or(budget.Check(), v.checkDecimals()); err != nil {
		return err
	}
	cost, err := evm.FromUnits(m.maxIn, v.market.quoteDecimals, fixed.Ceil)
	if err != nil {
		return err
	}
	if o.Side == core.Burn {
		return budget.Allow(cost)
	}
	return budget.Spend(v.config.Now(), credential.Buy{ID: o.ID, Cost: cost})
}

func (v *Venue) spendLimit() credential.SpendLimit {
	return v.config.KeyFile.WalletSpendLimit(v.market.base.Hex(), v.market.quote.Hex(), v.config.BuysFile)
}

// checkDecimals returns an error unless the node and the key's owner agree on the quote token's
// decimals. A node that overstated them would lift the owner's limits.
func (v *Venue) checkDecimals() error {
	stated, err := v.spendLimit().Decimals()
	if err != nil {
		return err
	}
	if found := v.market.quoteDecimals; stated != int64(found) {
		return fmt.Errorf("expected a quote token of %d decimals, as in %s, but the node reports %d",
			stated, credential.TokenDecimals, found)
	}
	return nil
}

// transaction returns a swap through the router, for checking against the key owner's limits.
func (v *Venue) transaction() credential.Transaction {
	return credential.Transaction{ChainID: v.config.ChainID, Router: v.market.router.Hex()}
}

// send submits the transaction to the node. The result is ambiguous if the node may have accepted
// the transaction without confirming it.
func (v *Venue) send(ctx context.Context, o *venue.Order, m *orderTx) venue.OrderStatus {
	if err := v.allowed(o, m); err != nil {
		return venue.OrderStatus{Result: core.Rejected}.Unsent(err.Error())
	}
	// A lost request would otherwise hold up a sale for the whole of tick.deadline, which is several blocks.
	ctx, cancel := context.WithTimeout(ctx, venue.SlowTimeout)
	defer cancel()
	err := v.client.Send(ctx, m.tx)
	status := waitsForBlock(m)
	if err != nil {
		status = statusAfter(err, m)
	}
	// The node has an earlier order with this nonce. A sale's next offer may replace that one, and so may
	// the next buy.
	underpriced := evm.MatchMessage(err, "underpriced") != ""
	if underpriced && o.Side != core.Buy && m.most != nil && m.price.Cmp(m.most) < 0 {
		status = waitsForBlock(m)
	}
	if status.Result != core.Rejected || underpriced {
		v.remember(m)
	}
	return status
}

// waitsForBlock returns the status of a transaction that is not mined yet, with nothing wrong.
func waitsForBlock(m *orderTx) venue.OrderStatus {
	tx := core.Transaction{Hash: m.tx.Hash().Hex(), State: core.TransactionWaiting}
	return venue.OrderStatus{Result: core.Pending, Transaction: tx}
}

// statusAfter returns the status of a transaction whose submission has failed with err.
func statusAfter(err error, m *orderTx) venue.OrderStatus {
	status := venue.OrderStatus{Result: core.Ambiguous, Reason: err.Error()}
	switch evm.KindOf(err) {
	case evm.NotSent, evm.HTTPError:
		status.Result = core.Rejected
		status.Transient = true
	case evm.RPCError:
		result, phrase := classify(err)
		if result == core.Pending {
			return waitsForBlock(m)
		}
		status.Result = result
		status.Transient = slices.Contains(passingRejections, phrase)
		if phrase != "" {
			status.Reason += ", which contains " + strconv.Quote(phrase)
		}
	case evm.NoResponse:
	}
	if status.Result == core.Ambiguous {
		status.Transaction = waitsForBlock(m).Transaction
	}
	return status
}

// known are the phrases with which nodes (geth, erigon, nethermind, besu, reth) report that they
// already have a transaction.
var known = []string{"already known", "known transaction", "alreadyknown", "already imported", "already exists"}

// passingRejections and lastingRejections are the phrases with which they reject one. A rejected
// transaction is not broadcast.
var (
	passingRejections = []string{
		"underpriced", "max fee per gas", "feetoolow", "fee too low", "txpool is full", "pool is full",
		"in-flight transaction", "rate limit", "too many requests", "nonce too high", "gapped",
	}
	lastingRejections = []string{
		"insufficient funds", "intrinsic gas", "block gas limit", "invalid sender", "chain id", "chainid",
		"max priority fee", "exceeds the configured cap", "gas limit too", "account limit",
		"transaction type not supported", "typed transaction too short", "rlp:", "oversized",
		"method not found", "does not exist/is not available",
	}
)

// classify returns the status of a transaction for which the node returned an error, and the
// matching phrase. It is Rejected only if the node is known not to have accepted the transaction.
// "nonce too low" is ambiguous, because the transaction may have been mined since.
func classify(err error) (core.Result, string) {
	if phrase := evm.MatchMessage(err, known...); phrase != "" {
		return core.Pending, phrase
	}
	if phrase := evm.MatchMessage(err, slices.Concat(lastingRejections, passingRejections)...); phrase != "" {
		return core.Rejected, phrase
	}
	return core.Ambiguous, ""
}
