package uniswapv2

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// receipt is the node's receipt for a mined transaction.
type receipt struct {
	TxHash      common.Hash    `json:"transactionHash"`
	BlockHash   common.Hash    `json:"blockHash"`
	BlockNumber hexutil.Uint64 `json:"blockNumber"`
	// Status is 1 for success, 0 for a revert.
	Status  hexutil.Uint64 `json:"status"`
	GasUsed hexutil.Uint64 `json:"gasUsed"`
	// GasPrice is the price paid per unit of gas, and L1Fee a rollup's additional fee (nil
	// elsewhere). Both are in the native coin's smallest units.
	GasPrice *hexutil.Big `json:"effectiveGasPrice"`
	L1Fee    *hexutil.Big `json:"l1Fee"`
	Logs     []logEntry   `json:"logs"`
}

// logEntry is an event that a contract emitted in a transaction.
type logEntry struct {
	Address common.Address `json:"address"`
	Topics  []common.Hash  `json:"topics"`
	Data    hexutil.Bytes  `json:"data"`
	TxHash  common.Hash    `json:"transactionHash"`
	// BlockNumber only orders a search.
	BlockNumber hexutil.Uint64 `json:"blockNumber"`
}

// UnmarshalJSON implements json.Unmarshaler. It rejects an entry that lacks a field: a transfer
// must not be missed.
func (l *logEntry) UnmarshalJSON(text []byte) error {
	type plain logEntry
	if err := json.Unmarshal(text, (*plain)(l)); err != nil {
		return err
	}
	if l.Address == (common.Address{}) || l.Topics == nil || l.Data == nil || l.TxHash == (common.Hash{}) {
		return errors.New("expected an address, topics, data and a transaction's hash")
	}
	return nil
}

// transferTopic is the first topic of an ERC-20's Transfer(address from, address to, uint256
// value).
var transferTopic = crypto.Keccak256Hash([]byte("Transfer(address,address,uint256)"))

// gained returns the account's net inflow of the token, according to the receipt's logs.
func (r *receipt) gained(token, account common.Address) *big.Int {
	sum := new(big.Int)
	for _, l := range r.Logs {
		if l.Address != token || len(l.Topics) != 3 || l.Topics[0] != transferTopic || len(l.Data) != 32 {
			continue
		}
		amount := new(big.Int).SetBytes(l.Data)
		if common.BytesToAddress(l.Topics[2][:]) == account {
			sum.Add(sum, amount)
		}
		if common.BytesToAddress(l.Topics[1][:]) == account {
			sum.Sub(sum, amount)
		}
	}
	return sum
}

// fill returns the fill of a successful swap. Quantity and cash are exact: what was paid is rounded
// up to 1e-9, and what was received is rounded down. The price excludes the pool's fee. It is
// rounded in our favor, so that it is beyond the limit only if the swap was. The fee is the
// remainder.
func (m *market) fill(o *venue.Order, tx *orderTx, r *receipt) (core.Fill, error) {
	base := r.gained(m.base, m.account)
	quote := r.gained(m.quote, m.account)
	fee := tx.feeBuy
	paid := new(big.Int).Neg(quote)
	got := base
	rounding := fixed.Floor // of the price
	if o.Side == core.Sell {
		fee = tx.feeSell
		paid = new(big.Int).Neg(base)
		got = quote
		rounding = fixed.Ceil
	}
	if paid.Sign() <= 0 || got.Sign() <= 0 {
		return core.Fill{}, fmt.Errorf("expected a swap that takes from the account and gives to it, "+
			"found transfers of %s base and %s quote units", base, quote)
	}
	var f core.Fill
	var err error
	if o.Side == core.Buy {
		f.Price, err = m.price(paid, got, bpsScale-fee, bpsScale, rounding)
		if err != nil {
			return f, err
		}
		f.Qty, err = evm.FromUnits(got, m.baseDecimals, fixed.Floor)
		if err != nil {
			return f, err
		}
		return m.charge(f, paid, fixed.Ceil)
	}
	f.Price, err = m.price(got, paid, bpsScale, bpsScale-fee, rounding)
	if err != nil {
		return f, err
	}
	f.Qty, err = evm.FromUnits(paid, m.baseDecimals, fixed.Ceil)
	if err != nil {
		return f, err
	}
	return m.charge(f, got, fixed.Floor)
}

// price returns (quote / base) * (over / under). quote and base are in their tokens' smallest
// units.
func (m *market) price(quote, base *big.Int, over, under int64, r fixed.Rounding) (fixed.Value, error) {
	return evm.ToValue(evm.MulDiv(r,
		[]*big.Int{quote, big.NewInt(fixed.Scale), big.NewInt(over), evm.Pow10(m.baseDecimals)},
		[]*big.Int{base, evm.Pow10(m.quoteDecimals), big.NewInt(under)}))
}

// charge sets the fill's fee to the difference between its notional, as the ledger computes it, and
// what was paid (Ceil) or received (Floor).
func (m *market) charge(f core.Fill, quote *big.Int, r fixed.Rounding) (core.Fill, error) {
	flow, err := evm.FromUnits(quote, m.quoteDecimals, r)
	if err != nil {
		return f, err
	}
	worth, err := f.Qty.Mul(f.Price, r)
	if err != nil {
		return f, err
	}
	if r == fixed.Ceil {
		f.Fee, err = flow.Sub(worth)
	} else {
		f.Fee, err = worth.Sub(flow)
	}
	if err == nil && (f.Qty <= 0 || f.Fee < 0) {
		err = fmt.Errorf("expected a quantity above 0 and a fee of at least 0, found %s and %s", f.Qty, f.Fee)
	}
	return f, err
}

// burned checks that a successful burn took exactly its amount.
func (m *market) burned(tx *orderTx, r *receipt) error {
	if got := r.gained(m.quote, m.account); new(big.Int).Neg(got).Cmp(tx.maxIn) != 0 {
		return fmt.Errorf("expected a transfer of %s units of the quote token, found %s",
			tx.maxIn, new(big.Int).Neg(got))
	}
	return nil
}

// cost returns the transaction's gas cost, in the native coin's smallest units.
func (r *receipt) cost() (*big.Int, error) {
	if r.GasPrice == nil {
		return nil, errors.New("expected a receipt with the price of its gas, found none")
	}
	cost := gasCost(uint64(r.GasUsed), r.GasPrice.ToInt())
	if r.L1Fee != nil {
		cost.Add(cost, r.L1Fee.ToInt())
	}
	return cost, nil
}

// nativeDecimals is the precision of every EVM chain's native coin.
const nativeDecimals = 18

// inQuote converts an amount of the native coin at a price to quote units, rounded up.
func inQuote(native *big.Int, price fixed.Value) (fixed.Value, error) {
	return evm.ToValue(evm.MulDiv(fixed.Ceil, []*big.Int{native, big.NewInt(int64(price))},
		[]*big.Int{evm.Pow10(nativeDecimals)}))
}
