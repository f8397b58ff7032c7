package oracle

import (
	"context"
	"fmt"
	"math/big"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// uniswapV2 reads the spot price of a Uniswap V2 pair: its reserve of quote divided by that of
// base, at the newest block.
//
// An attacker with enough capital for one transaction can manipulate this price arbitrarily within
// a block. So it must never be the only source. In a quorum, at least as many sources of another
// kind must agree with it.
type uniswapV2 struct {
	name       string
	node       *node
	pair, base common.Address
	minReserve fixed.Value
	tokens     atomic.Pointer[tokens]
}

// tokens are the properties of a pair that never change.
type tokens struct {
	baseFirst   bool
	base, quote uint8 // decimals
}

func newUniswapV2(name string, c config.UniswapV2Source) (Source, error) {
	n, err := newNode(c.RPCURL, c.Secret, c.ChainID)
	if err != nil {
		return nil, fmt.Errorf("uniswapV2.%w", err)
	}
	s := &uniswapV2{name: name, node: n, minReserve: c.MinReserve}
	s.pair, err = evm.ParseAddress(c.Pair)
	if err != nil {
		return nil, fmt.Errorf("uniswapV2.pair: %w", err)
	}
	s.base, err = evm.ParseAddress(c.Base)
	if err != nil {
		return nil, fmt.Errorf("uniswapV2.base: %w", err)
	}
	return remote.New(s), nil
}

// Name implements remote.Fetcher.
func (s *uniswapV2) Name() string { return s.name }

// Fetch implements remote.Fetcher.
func (s *uniswapV2) Fetch(ctx context.Context, nowMS int64) (Quote, *remote.Failure) {
	began := time.Now()
	t, failure := s.loadTokens(ctx)
	if failure != nil {
		return timedQuote(nowMS, began, 0), failure
	}
	reserves := evm.ContractCall(s.pair, evm.GetReserves)
	head, failure := s.node.read(ctx, reserves)
	q := timedQuote(nowMS, began, 0)
	if failure != nil {
		return q, failure
	}
	values, err := reserves.Values()
	if err != nil {
		return q, callFailure(err)
	}
	base := values[0].(*big.Int)
	quote := values[1].(*big.Int)
	if !t.baseFirst {
		base, quote = quote, base
	}
	q.Price, failure = t.price(base, quote, s.minReserve)
	if failure != nil {
		return q, failure
	}
	// The reserves are current as of the newest block, however old the last trade is: a swap would
	// execute against them now.
	q.Published = int64(head.Time) * 1000
	return q, nil
}

// price returns the price of a unit of base, rounded down.
func (t *tokens) price(base, quote *big.Int, minReserve fixed.Value) (fixed.Value, *remote.Failure) {
	invalid := func(format string, args ...any) *remote.Failure {
		return &remote.Failure{Code: remote.Price, Detail: fmt.Sprintf(format, args...), Responded: true}
	}
	least, err := evm.ToUnits(minReserve, t.quote, fixed.Ceil)
	if err != nil {
		return 0, remote.Failed(remote.Price, err)
	}
	if base.Sign() == 0 || quote.Sign() == 0 || quote.Cmp(least) < 0 {
		return 0, invalid("expected reserves of both tokens, of quote at least %s units, "+
			"found %s of base and %s of quote", least, base, quote)
	}
	price, err := evm.ToValue(evm.MulDiv(fixed.Floor,
		[]*big.Int{quote, big.NewInt(fixed.Scale), evm.Pow10(t.base)}, []*big.Int{base, evm.Pow10(t.quote)}))
	if err != nil {
		return 0, remote.Failed(remote.Price, err)
	}
	if price == 0 {
		return 0, invalid("expected at least 0.000000001, found less")
	}
	return price, nil
}

// loadTokens returns the pair's tokens and their decimals. It fetches them once.
func (s *uniswapV2) loadTokens(ctx context.Context) (*tokens, *remote.Failure) {
	if t := s.tokens.Load(); t != nil {
		return t, nil
	}
	token0 := evm.ContractCall(s.pair, evm.Token0)
	token1 := evm.ContractCall(s.pair, evm.Token1)
	if _, failure := s.node.read(ctx, token0, token1); failure != nil {
		return nil, failure
	}
	first, err := token0.Address()
	if err != nil {
		return nil, callFailure(err)
	}
	second, err := token1.Address()
	if err != nil {
		return nil, callFailure(err)
	}
	t := &tokens{baseFirst: first == s.base}
	if !t.baseFirst {
		first, second = second, first
	}
	if first != s.base {
		return nil, &remote.Failure{
			Code: remote.Price,
			Detail: fmt.Sprintf("expected a pair of %s, found one of %s and %s", s.base.Hex(),
				second.Hex(), first.Hex()),
		}
	}
	base := evm.ContractCall(first, evm.Decimals)
	quote := evm.ContractCall(second, evm.Decimals)
	if _, failure := s.node.read(ctx, base, quote); failure != nil {
		return nil, failure
	}
	t.base, err = base.Uint8()
	if err == nil {
		t.quote, err = quote.Uint8()
	}
	if err != nil {
		return nil, callFailure(err)
	}
	if t.base > evm.MaxDecimals || t.quote > evm.MaxDecimals {
		return nil, &remote.Failure{
			Code: remote.Price,
			Detail: fmt.Sprintf("expected tokens of at most %d decimals, found %d and %d",
				evm.MaxDecimals, t.base, t.quote),
		}
	}
	s.tokens.Store(t)
	return t, nil
}
