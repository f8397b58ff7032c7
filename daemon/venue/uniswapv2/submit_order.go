package uniswapv2

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// Do implements venue.Venue. It sends the order's transaction if the node expects it to succeed and
// does not have it yet.
func (v *Venue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	m, err := v.build(ctx, &o)
	if err == nil {
		err = v.preflight(ctx, &o, m)
	}
	var used *usedError
	switch {
	case errors.Is(err, errKnown):
		return v.query(ctx, &o, false)
	case err != nil:
		return venue.OrderStatus{Result: core.Rejected, Replay: errors.As(err, &used)}.Unsent(err.Error())
	}
	return v.send(ctx, &o, m)
}

// errKnown means that the node already has this exact transaction.
var errKnown = errors.New("the node has it already")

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
		return nil, err
	}
	return v.market.build(o, v.key)
}

// preflight returns an error if the transaction would not succeed. It runs before submission. For a
// buy it also checks that the position could be sold again.
func (v *Venue) preflight(ctx context.Context, o *venue.Order, m *orderTx) error {
	var (
		chain, nonce, gas hexutil.Uint64
		head              *evm.Head
		native            hexutil.Big
		held              *struct{}
		account           = v.market.account
	)
	balance := evm.ContractCall(m.spends, evm.BalanceOf, account)
	baseAllowed := v.allowanceCall(v.market.base)
	quoteAllowed := v.allowanceCall(v.market.quote)
	estimate := v.estimateCall(*m.tx.To(), m.tx.Data(), &gas)
	others := []*evm.Call{
		evm.ChainIDCall(&chain), evm.HeadCall(evm.Latest, &head), v.nonceCall(evm.Latest, &nonce),
		transactionCall(m, &held), {Method: "eth_getBalance", Args: []any{account, evm.Latest}, Result: &native},
		&balance.Call, &baseAllowed.Call, &quoteAllowed.Call,
	}
	_ = v.client.Do(ctx, append(others, estimate)...)
	for _, c := range others {
		if c.Err != nil {
			return c.Err
		}
	}
	if err := v.rightChain(chain); err != nil {
		return err
	}
	switch n := uint64(nonce); {
	case held != nil:
		return errKnown
	case n > m.nonce:
		return &usedError{m.nonce, n}
	case n < m.nonce:
		return fmt.Errorf("expected the account's next nonce to be the ticket's %d, found %d: "+
			"the chain was reorganised", m.nonce, n)
	}
	if err := v.inTime(m, head); err != nil {
		return err
	}
	if err := enough(o, m, v.maxGasPrice(), native.ToInt(), balance, baseAllowed, quoteAllowed); err != nil {
		return err
	}
	if estimate.Err != nil {
		if reason := evm.RevertReason(estimate.Err); reason != "" {
			return fmt.Errorf("it would revert: %s", reason)
		}
		return estimate.Err
	}
	return v.enoughGas(m, uint64(gas))
}

func transactionCall(m *orderTx, into **struct{}) *evm.Call {
	return &evm.Call{Method: "eth_getTransactionByHash", Args: []any{m.tx.Hash()}, Result: into}
}

func (v *Venue) estimateCall(to common.Address, data []byte, into *hexutil.Uint64) *evm.Call {
	tx := map[string]any{"from": v.market.account, "to": to, "input": hexutil.Bytes(data)}
	return &evm.Call{Method: "eth_estimateGas", Args: []any{tx}, Result: into}
}

func (v *Venue) allowanceCall(token common.Address) *evm.Read {
	return evm.ContractCall(token, evm.Allowance, v.market.account, v.market.router)
}

// inTime returns an error if the next block cannot include the transaction.
func (v *Venue) inTime(m *orderTx, head *evm.Head) error {
	if err := v.current(head); err != nil {
		return err
	}
	// The deadline was extended by the chain's lead over our clock. If that lead has shrunk, the
	// order could execute after the Lease expires.
	ahead := time.Duration(m.ahead) * time.Second
	if m.deadline != 0 && ahead > 0 && v.age(head)+ahead > 2*v.blockTime {
		return fmt.Errorf("expected the chain %v ahead of our clock, as in the ticket, found %v: the clock was set, "+
			"or blocks are late", ahead, -v.age(head).Round(time.Second))
	}
	next := uint64(head.Time) + uint64((v.blockTime+time.Second-1)/time.Second)
	if m.deadline != 0 && m.deadline < next {
		return fmt.Errorf("expected a deadline no earlier than the next block's time, %d, found %d", next, m.deadline)
	}
	if m.price.Cmp(head.BaseFee.ToInt()) < 0 {
		return fmt.Errorf("expected a base fee of at most %s, "+
			"the ticket's or the configured maximum gas price, found %s", m.price, head.BaseFee.ToInt())
	}
	return nil
}

// enough returns an error if the account has too little of the native coin or of the token, or the
// router too small an allowance. A buy also needs the gas of its exit, at maxGasPrice: gas may cost
// that much when the exit is submitted.
func enough(
	o *venue.Order, m *orderTx, maxGasPrice, native *big.Int, balance, baseAllowed, quoteAllowed *evm.Read,
) error {
	gas := new(big.Int).Mul(new(big.Int).SetUint64(m.gas), m.price)
	what := ""
	if o.Side == core.Buy {
		gas.Add(gas, new(big.Int).Mul(new(big.Int).SetUint64(m.gas+fallbackGas), maxGasPrice))
		what = ", its exit's included"
	}
	if native.Cmp(gas) < 0 {
		return fmt.Errorf("expected at least %s units of the native coin for gas%s, found %s", gas, what, native)
	}
	checks := []struct {
		what  string
		read  *evm.Read
		least *big.Int
	}{{"balance", balance, m.maxIn}}
	switch o.Side {
	case core.Buy:
		checks = append(checks, check{"allowance of the quote token", quoteAllowed, m.maxIn},
			check{"allowance of the base token, for the exit,", baseAllowed, m.minOut})
	case core.Sell:
		checks = append(checks, check{"allowance of the base token", baseAllowed, m.maxIn})
	case core.Burn:
	}
	for _, c := range checks {
		found, err := c.read.Uint()
		if err != nil {
			return fmt.Errorf("%s: %w", c.what, err)
		}
		if found.Cmp(c.least) < 0 {
			return fmt.Errorf("expected a %s of at least %s units, found %s", c.what, c.least, found)
		}
	}
	return nil
}

type check = struct {
	what  string
	read  *evm.Read
	least *big.Int
}

// enoughGas returns an error if the transaction's gas limit is below the node's estimate plus the
// margin. It then raises the limit for the next order.
func (v *Venue) enoughGas(m *orderTx, estimate uint64) error {
	need := min(estimate, maxGas) * uint64(bpsScale+v.config.GasMarginBps) / bpsScale
	if need <= m.gas {
		return nil
	}
	v.need = min(max(v.need, need), maxGas)
	return fmt.Errorf("expected a gas limit of at least %d (the node's estimate of %d and the margin), "+
		"found the ticket's %d; the next one has more", need, estimate, m.gas)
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
	err := v.client.Send(ctx, m.tx)
	if err == nil {
		v.remember(m)
		return venue.OrderStatus{Result: core.Pending, Reason: "sent as " + m.tx.Hash().Hex()}
	}
	result := core.Ambiguous
	reason := err.Error()
	switch evm.KindOf(err) {
	case evm.NotSent, evm.HTTPError:
		result = core.Rejected
	case evm.RPCError:
		var phrase string
		if result, phrase = classify(err); phrase != "" {
			reason += ", which contains " + strconv.Quote(phrase)
		}
	case evm.NoResponse:
	}
	// The node has another transaction with this nonce.
	if result != core.Rejected || evm.MatchMessage(err, "underpriced") != "" {
		v.remember(m)
	}
	return venue.OrderStatus{Result: result, Reason: reason}
}

// known are the phrases with which nodes (geth, erigon, nethermind, besu, reth) report that they
// already have a transaction.
var known = []string{"already known", "known transaction", "alreadyknown", "already imported", "already exists"}

// rejections are the phrases with which they reject one. A rejected transaction is not broadcast.
var rejections = []string{
	"insufficient funds", "underpriced", "intrinsic gas", "block gas limit", "invalid sender", "chain id", "chainid",
	"max fee per gas",
	"max priority fee",
	"feetoolow", "fee too low", "exceeds the configured cap", "gas limit too", "txpool is full", "pool is full",
	"account limit",
	"in-flight transaction",
	"transaction type not supported", "typed transaction too short", "rlp:", "oversized", "rate limit",
	"too many requests",
	"method not found",
	"does not exist/is not available", "nonce too high", "gapped",
}

// classify returns the status of a transaction for which the node returned an error, and the
// matching phrase. It is Rejected only if the node is known not to have accepted the transaction.
// "nonce too low" is ambiguous, because the transaction may have been mined since.
func classify(err error) (core.Result, string) {
	if phrase := evm.MatchMessage(err, known...); phrase != "" {
		return core.Pending, phrase
	}
	if phrase := evm.MatchMessage(err, rejections...); phrase != "" {
		return core.Rejected, phrase
	}
	return core.Ambiguous, ""
}
