package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// Approve sets the router's allowances for the account's tokens, and waits until they are final.
// Every swap draws on them. A nil amount leaves a token's allowance unchanged, and 0 revokes it.
// Approval is a manual action: it moves no funds and is not recorded in the ledger.
//
// Some tokens, such as USDT, require an allowance to be 0 before it is changed. Only for those, Approve
// sets it to 0 first, and for one block: a daemon can't sell meanwhile. Run it while no daemon has an
// order open. The transaction uses the account's next nonce, so it competes with an order that a daemon
// submits before the next block.
//
// Approve fails if the node is unavailable or does not match the settings, if an amount can't be
// converted to the token's units, if a transaction fails or is not final when ctx ends, or if the
// resulting allowance differs. Transactions that were already sent are not undone.
func (v *Venue) Approve(ctx context.Context, base, quote *fixed.Value, progress func(string)) error {
	if err := v.ready(ctx); err != nil {
		return err
	}
	for _, t := range []struct {
		name     string
		token    common.Address
		amount   *fixed.Value
		decimals uint8
	}{{"base", v.market.base, base, v.market.baseDecimals}, {"quote", v.market.quote, quote, v.market.quoteDecimals}} {
		if t.amount == nil {
			continue
		}
		want, err := evm.ToUnits(*t.amount, t.decimals, fixed.Floor)
		if err != nil {
			return fmt.Errorf("%s: %w", t.name, err)
		}
		if err := v.approve(ctx, t.name, t.token, want, t.decimals, progress); err != nil {
			return fmt.Errorf("%s token %s: %w", t.name, t.token.Hex(), err)
		}
	}
	return nil
}

func (v *Venue) approve(
	ctx context.Context, name string, token common.Address, want *big.Int, decimals uint8, progress func(string),
) error {
	read := v.allowanceCall(token)
	_ = v.client.Do(ctx, &read.Call) // Uint has the error
	is, err := read.Uint()
	if err != nil {
		return err
	}
	if is.Cmp(want) == 0 {
		progress(fmt.Sprintf("%s: the allowance is %s already", name, inTokens(want, decimals)))
		return nil
	}
	set := func(amount *big.Int, confirmations uint64) error {
		tx, err := v.transact(ctx, token, approveMethod.Pack(v.market.router, amount))
		if err != nil {
			return err
		}
		progress(fmt.Sprintf("%s: an allowance of %s is sent as %s, and needs %d of the chain's blocks",
			name, inTokens(amount, decimals), tx.Hash().Hex(), confirmations))
		if err := v.await(ctx, tx, confirmations, progress); err != nil {
			return fmt.Errorf("transaction %s: %w", tx.Hash().Hex(), err)
		}
		return nil
	}
	_, err = v.estimate(ctx, token, approveMethod.Pack(v.market.router, want))
	if revertOf(err) != "" && is.Sign() > 0 && want.Sign() > 0 {
		if err := set(new(big.Int), 1); err != nil {
			return err
		}
	}
	if err := set(want, v.required(false)); err != nil {
		return err
	}
	read = v.allowanceCall(token)
	_ = v.client.Do(ctx, &read.Call)
	if is, err = read.Uint(); err == nil && is.Cmp(want) != 0 {
		err = fmt.Errorf("expected an allowance of %s, found %s", inTokens(want, decimals), inTokens(is, decimals))
	}
	if err == nil {
		progress(fmt.Sprintf("%s: the allowance is %s", name, inTokens(want, decimals)))
	}
	return err
}

// transact sends a contract call with the account's next nonce.
func (v *Venue) transact(ctx context.Context, to common.Address, data []byte) (*types.Transaction, error) {
	var (
		chain, nonce, waiting, gas hexutil.Uint64
		head                       *evm.Head
		tip                        hexutil.Big
	)
	if err := v.client.Do(ctx, evm.ChainIDCall(&chain), v.nonceCall(evm.Latest, &nonce),
		v.nonceCall("pending", &waiting), evm.HeadCall(evm.Latest, &head),
		&evm.Call{Method: "eth_maxPriorityFeePerGas", Result: &tip},
		v.estimateCall(to, data, &gas)); err != nil {
		if reason := evm.RevertReason(err); reason != "" {
			err = fmt.Errorf("it would revert: %s", reason)
		}
		return nil, err
	}
	if err := v.rightChain(chain); err != nil {
		return nil, err
	}
	if err := v.config.KeyFile.Sign(v.transaction()); err != nil {
		return nil, err
	}
	switch {
	case waiting != nonce:
		return nil, fmt.Errorf("expected an account without waiting transactions, found %d", waiting-nonce)
	case head == nil || head.BaseFee == nil:
		return nil, errors.New("expected a newest block with a base fee (EIP-1559), found none")
	}
	t := &ticket{
		nonce: uint64(nonce),
		gas:   v.withMargin(uint64(gas)),
	}
	t.tip, t.price = fees(head.BaseFee.ToInt(), tip.ToInt(), v.maxGasPrice(), nil)
	tx, err := v.market.sign(v.key, t, to, data)
	if err != nil {
		return nil, err
	}
	return tx, v.client.Send(ctx, tx)
}

// await polls until the transaction has that many confirmations, or ctx is done. It reports the node's
// first failure.
func (v *Venue) await(ctx context.Context, tx *types.Transaction, confirmations uint64, progress func(string)) error {
	var (
		failed bool
		// usedAt is the first block at which the nonce was seen to be used.
		usedAt hexutil.Uint64
	)
	for {
		var (
			head  *evm.Head
			r     *receipt
			nonce hexutil.Uint64
		)
		err := v.client.Do(ctx, v.nonceCall(evm.Latest, &nonce), receiptCall(tx.Hash(), &r),
			evm.HeadCall(evm.Latest, &head))
		switch {
		case err != nil && ctx.Err() == nil && !failed:
			failed = true
			progress(fmt.Sprintf("the node does not respond, so this command keeps asking until Ctrl-C (%v)", err))
		case err != nil || head == nil:
		case r != nil && uint64(r.BlockNumber)+confirmations > uint64(head.Number)+1:
		case r != nil && r.Status != 1:
			return errors.New("reverted")
		case r != nil:
			return nil
		case uint64(nonce) > tx.Nonce() && usedAt == 0:
			usedAt = head.Number
		case uint64(nonce) > tx.Nonce() && uint64(head.Number) > uint64(usedAt)+confirmations:
			return errors.New("another transaction of the wallet has replaced it; run this command again")
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("not final yet: %w", ctx.Err())
		case <-time.After(max(v.blockTime/2, 100*time.Millisecond)):
		}
	}
}
