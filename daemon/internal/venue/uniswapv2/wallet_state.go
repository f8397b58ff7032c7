package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// wallet is the account at one block. Amounts are in the smallest units of their coin or token.
type wallet struct {
	head  *evm.Head
	nonce uint64
	// suggestedTip is the node's suggestion, per unit of gas.
	suggestedTip *big.Int
	// native pays for gas. baseAllowed and quoteAllowed are the router's allowances.
	native, base, quote       *big.Int
	baseAllowed, quoteAllowed *big.Int
}

func (w *wallet) baseFee() *big.Int { return w.head.BaseFee.ToInt() }

// gasPrice returns what a unit of gas costs now.
func (w *wallet) gasPrice() *big.Int { return new(big.Int).Add(w.baseFee(), w.suggestedTip) }

// readWallet reads the account at the newest block, and keeps the result for Obstacles. It sends the
// extra calls in the same batch, and leaves their errors to the caller.
func (v *Venue) readWallet(ctx context.Context, extra ...*evm.Call) (w *wallet, err error) {
	defer func() {
		v.wallet = w
		v.nodeErr = err
	}()
	if err := v.ready(ctx); err != nil {
		return nil, err
	}
	var (
		m            = &v.market
		chain, nonce hexutil.Uint64
		tip, native  hexutil.Big
		head         *evm.Head
	)
	w = &wallet{suggestedTip: tip.ToInt(), native: native.ToInt()}
	amounts := []struct {
		name string
		read *evm.Read
		into **big.Int
	}{
		{"base token", evm.ContractCall(m.base, evm.BalanceOf, m.account), &w.base},
		{"quote token", evm.ContractCall(m.quote, evm.BalanceOf, m.account), &w.quote},
		{"base token", v.allowanceCall(m.base), &w.baseAllowed},
		{"quote token", v.allowanceCall(m.quote), &w.quoteAllowed},
	}
	calls := []*evm.Call{
		evm.ChainIDCall(&chain), evm.HeadCall(evm.Latest, &head), v.nonceCall(evm.Latest, &nonce),
		{Method: "eth_maxPriorityFeePerGas", Result: &tip}, v.nativeCall(&native),
	}
	for _, a := range amounts {
		calls = append(calls, &a.read.Call)
	}
	_ = v.client.Do(ctx, append(calls, extra...)...) // each call has its error
	for _, c := range calls {
		if c.Err != nil {
			return nil, c.Err
		}
	}
	if err := errors.Join(v.rightChain(chain), v.current(head)); err != nil {
		return nil, err
	}
	// Such a node would show the wallet without the last trade.
	if booked := v.booked().Receipt.Block; uint64(head.Number) < booked {
		return nil, fmt.Errorf("expected a node that has block %d with the agent's last transaction, "+
			"found one at block %d", booked, head.Number)
	}
	for _, a := range amounts {
		if *a.into, err = a.read.Uint(); err != nil {
			return nil, fmt.Errorf("%s: %w", a.name, err)
		}
	}
	w.head = head
	w.nonce = uint64(nonce)
	return w, nil
}

func (v *Venue) nonceCall(tag string, into *hexutil.Uint64) *evm.Call {
	return &evm.Call{Method: "eth_getTransactionCount", Args: []any{v.market.account, tag}, Result: into}
}

func (v *Venue) nativeCall(into *hexutil.Big) *evm.Call {
	return &evm.Call{Method: "eth_getBalance", Args: []any{v.market.account, evm.Latest}, Result: into}
}

func (v *Venue) allowanceCall(token common.Address) *evm.Read {
	return evm.ContractCall(token, evm.Allowance, v.market.account, v.market.router)
}

func (v *Venue) estimateCall(to common.Address, data []byte, into *hexutil.Uint64) *evm.Call {
	tx := map[string]any{"from": v.market.account, "to": to, "input": hexutil.Bytes(data)}
	return &evm.Call{Method: "eth_estimateGas", Args: []any{tx}, Result: into}
}

// estimate returns the gas that a call of the account would use. It fails if the call would revert.
func (v *Venue) estimate(ctx context.Context, to common.Address, data []byte) (uint64, error) {
	var gas hexutil.Uint64
	err := v.client.Do(ctx, v.estimateCall(to, data, &gas))
	return min(uint64(gas), maxGas), err
}

// noDeadline is the deadline of a simulated swap, in Unix seconds.
var noDeadline = big.NewInt(1 << 40)

// testSale returns the call of the router that sells qty, in the base token's smallest units, at any price.
func (m *market) testSale(qty *big.Int) []byte {
	return sellMethod.Pack(qty, common.Big1, []common.Address{m.base, m.quote}, m.account, noDeadline)
}

// estimateSale is estimate for such a sale.
func (v *Venue) estimateSale(ctx context.Context, qty *big.Int) (uint64, error) {
	return v.estimate(ctx, v.market.router, v.market.testSale(qty))
}

// revertOf describes how a contract has failed a simulated call. It returns "" for nil, and for a
// failure of the node.
func revertOf(err error) string {
	if reason := evm.RevertReason(err); reason != "" {
		return "it reverts with " + reason
	}
	if evm.MatchMessage(err, "revert", "invalid opcode", "invalidfeopcode") != "" {
		return "it reverts without a reason"
	}
	return ""
}
