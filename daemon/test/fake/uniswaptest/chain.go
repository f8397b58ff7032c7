package uniswaptest

import (
	"bytes"
	"errors"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// Node is the simulated node. It is not safe for concurrent use. Base has 18 decimals, and Quote has 6.
// Fees are in wei.
type Node struct {
	ChainID                           uint64
	Router, Pair, Base, Quote, Wallet common.Address
	// BaseFee is that of the next block. Builders want LeastTip, and the node suggests SuggestedTip.
	BaseFee, LeastTip, SuggestedTip *big.Int
	// Delay is how long a transaction takes to the builders. They keep a replaced one until then.
	Delay time.Duration
	// Private hides the waiting transactions. Lag is how many of the newest blocks are hidden.
	Private bool
	Lag     int
	// IndexLag is how many more blocks have no receipts and no logs yet.
	IndexLag int
	// LogRange is the most blocks that one search for logs may cover, or 0 for no limit.
	LogRange uint64
	// Arbitrage, if set, changes the pool at the start of each block.
	Arbitrage func(*State)
	// Now dates a transaction's arrival.
	Now func() time.Time
	// Blocks begins with the genesis block. Mined lists the wallet's transactions in those blocks.
	Blocks []Block
	Mined  []Receipt

	waiting []arrival
	made    int64
}

// State holds the wallet's balances and the pool's reserves. Its numbers are never changed in place.
type State struct {
	Base, Quote, Native, PoolBase, PoolQuote *big.Int
	// BaseAllowed and QuoteAllowed are the router's allowances.
	BaseAllowed, QuoteAllowed *big.Int
	Nonce                     uint64
	// Frozen makes the base token refuse the wallet's transfers, as a token with a blacklist can.
	Frozen bool
}

// Block has the state after its transactions.
type Block struct {
	State
	Time    time.Time
	Hash    common.Hash
	BaseFee *big.Int
}

// Receipt is a mined transaction. The wallet has paid In and received Out, unless Revert is set.
type Receipt struct {
	Tx                *types.Transaction
	Block             int
	Side              core.Side
	In, Out, GasPrice *big.Int
	Gas               uint64
	Revert            string
}

type arrival struct {
	*types.Transaction
	at time.Time
}

// The gas that a successful and a reverted transaction use.
const (
	swapGas   = 100_000
	revertGas = 30_000
)

var methods = map[core.Side]*evm.Method{
	core.Sell: evm.NewMethod("swapExactTokensForTokens(uint256,uint256,address[],address,uint256)"),
	core.Buy:  evm.NewMethod("swapTokensForExactTokens(uint256,uint256,address[],address,uint256)"),
	core.Burn: evm.NewMethod("transfer(address,uint256)"),
}

// Decode returns the side and the arguments of calldata. The side is empty for any other call.
func Decode(data []byte) (core.Side, []any) {
	for side, method := range methods {
		if args, err := method.Arguments(data); err == nil {
			return side, args
		}
	}
	return "", nil
}

// Head returns the newest block.
func (n *Node) Head() *Block { return &n.Blocks[len(n.Blocks)-1] }

// Mine adds a block.
func (n *Node) Mine(at time.Time) {
	n.made++
	b := Block{State: n.Head().State, Time: at, Hash: common.BigToHash(big.NewInt(n.made)), BaseFee: n.BaseFee}
	if n.Arbitrage != nil {
		n.Arbitrage(&b.State)
	}
	for tx, tip := n.best(&b); tx != nil; tx, tip = n.best(&b) {
		r := b.execute(tx.Data(), at)
		r.Tx = tx
		r.Block = len(n.Blocks)
		r.GasPrice = add(b.BaseFee, tip)
		b.Native = sub(b.Native, times(r.GasPrice, int64(r.Gas)))
		b.Nonce++
		n.Mined = append(n.Mined, r)
	}
	n.waiting = slices.DeleteFunc(n.waiting, func(a arrival) bool { return a.Nonce() < b.Nonce })
	n.Blocks = append(n.Blocks, b)
}

// best returns the next transaction that a builder takes into b, with its tip, or nil.
func (n *Node) best(b *Block) (*types.Transaction, *big.Int) {
	for _, a := range slices.Backward(n.waiting) {
		tip, err := a.EffectiveGasTip(b.BaseFee)
		if err == nil && a.Nonce() == b.Nonce && tip.Cmp(n.LeastTip) >= 0 && !a.at.Add(n.Delay).After(b.Time) {
			return a.Transaction, tip
		}
	}
	return nil, nil
}

// Undo removes the newest blocks. Their transactions wait again.
func (n *Node) Undo(depth int) {
	n.Blocks = n.Blocks[:len(n.Blocks)-depth]
	for len(n.Mined) > 0 && n.Mined[len(n.Mined)-1].Block >= len(n.Blocks) {
		n.waiting = append(n.waiting, arrival{n.Mined[len(n.Mined)-1].Tx, n.Head().Time})
		n.Mined = n.Mined[:len(n.Mined)-1]
	}
}

// Drop forgets the waiting transactions.
func (n *Node) Drop() { n.waiting = nil }

// pending returns the transaction that waits with this nonce, or nil.
func (n *Node) pending(nonce uint64) *types.Transaction {
	for _, a := range slices.Backward(n.waiting) {
		if a.Nonce() == nonce {
			return a.Transaction
		}
	}
	return nil
}

// accept applies go-ethereum's rules for the mempool.
func (n *Node) accept(tx *types.Transaction) error {
	outbids := func(offer, old *big.Int) bool {
		return offer.Cmp(old) > 0 && times(offer, 10).Cmp(times(old, 11)) >= 0
	}
	switch old := n.pending(tx.Nonce()); {
	case tx.Nonce() < n.Head().Nonce:
		return errors.New("nonce too low")
	case tx.Cost().Cmp(n.Head().Native) > 0:
		return errors.New("insufficient funds for gas * price + value")
	case old == nil:
	case old.Hash() == tx.Hash():
		return errors.New("already known")
	case !outbids(tx.GasTipCap(), old.GasTipCap()) || !outbids(tx.GasFeeCap(), old.GasFeeCap()):
		return errors.New("replacement transaction underpriced")
	}
	n.waiting = append(n.waiting, arrival{tx, n.Now()})
	return nil
}

// execute applies a call of the wallet to s, unless it reverts.
func (s *State) execute(data []byte, at time.Time) Receipt {
	side, args := Decode(data)
	r := Receipt{Side: side, Gas: swapGas}
	reverted := func(why string) Receipt { return Receipt{Side: side, Gas: revertGas, Revert: why} }
	next := *s
	switch {
	case side == "" && bytes.HasPrefix(data, evm.BalanceOf.Pack(common.Address{})[:4]):
	case side == "": // The tokens have no other function, such as burn.
		return reverted("unknown function")
	case side == core.Burn:
		r.In = args[1].(*big.Int)
		next.Quote = sub(s.Quote, r.In)
	case args[4].(*big.Int).Int64() < at.Unix():
		return reverted("UniswapV2Router: EXPIRED")
	case side == core.Sell:
		r.In = args[0].(*big.Int)
		r.Out = amountOut(r.In, s.PoolBase, s.PoolQuote)
		if r.Out.Cmp(args[1].(*big.Int)) < 0 {
			return reverted("UniswapV2Router: INSUFFICIENT_OUTPUT_AMOUNT")
		}
		next.trade(times(r.In, -1), r.Out)
		next.BaseAllowed = sub(s.BaseAllowed, r.In)
	default:
		r.Out = args[0].(*big.Int)
		r.In = add(mulDiv(times(r.Out, 1000), s.PoolQuote, times(sub(s.PoolBase, r.Out), 997)), common.Big1)
		if r.In.Cmp(args[1].(*big.Int)) > 0 {
			return reverted("UniswapV2Router: EXCESSIVE_INPUT_AMOUNT")
		}
		next.trade(r.Out, times(r.In, -1))
		next.QuoteAllowed = sub(s.QuoteAllowed, r.In)
	}
	overdrawn := min(next.Base.Sign(), next.Quote.Sign(), next.BaseAllowed.Sign(), next.QuoteAllowed.Sign()) < 0
	if overdrawn || s.Frozen && side == core.Sell {
		return reverted("TransferHelper: TRANSFER_FROM_FAILED")
	}
	*s = next
	return r
}

// amountOut returns what a pool with a constant product and a fee of 0.3 % pays for an input.
func amountOut(in, reserveIn, reserveOut *big.Int) *big.Int {
	net := times(in, 997)
	return mulDiv(net, reserveOut, add(times(reserveIn, 1000), net))
}

// trade moves these amounts from the pool to the wallet.
func (s *State) trade(base, quote *big.Int) {
	s.Base = add(s.Base, base)
	s.Quote = add(s.Quote, quote)
	s.PoolBase = sub(s.PoolBase, base)
	s.PoolQuote = sub(s.PoolQuote, quote)
}

func add(a, b *big.Int) *big.Int         { return new(big.Int).Add(a, b) }
func sub(a, b *big.Int) *big.Int         { return new(big.Int).Sub(a, b) }
func times(a *big.Int, n int64) *big.Int { return new(big.Int).Mul(a, big.NewInt(n)) }
func mulDiv(a, b, c *big.Int) *big.Int   { return new(big.Int).Quo(new(big.Int).Mul(a, b), c) }
