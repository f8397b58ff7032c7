package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

var (
	transfer     = evm.NewMethod("transfer(address,uint256)")
	approve      = evm.NewMethod("approve(address,uint256)")
	deposit      = evm.NewMethod("deposit()")
	getPair      = evm.NewMethod("getPair(address,address)", "address")
	addLiquidity = evm.NewMethod("addLiquidity(address,address,uint256,uint256,uint256,uint256,address,uint256)")
	swap         = evm.NewMethod("swapExactTokensForTokens(uint256,uint256,address[],address,uint256)")

	burnAddress = common.HexToAddress("0x000000000000000000000000000000000000dEaD")
	noDeadline  = big.NewInt(1 << 40)
)

// Both tokens have 18 decimals. The pool is so deep that the mission's buy of 10 moves it by a tenth of a
// basis point.
const (
	decimals   = 18
	poolCoins  = 1_000_000
	firstPrice = 2000
)

func tokens(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), evm.Pow10(decimals)) }

// market is a pool of wrapped ether and a test token that stands for dollars, with the agent's wallet.
type market struct {
	*node
	router, base, quote, pair, wallet common.Address
}

// openMarket deploys the contracts, and fills the pool.
func openMarket(ctx context.Context, n *node, modules string) (m *market, err error) {
	m = &market{node: n}
	// After the first error, these two do nothing.
	send := func(to *common.Address, value *big.Int, data []byte) (created common.Address) {
		if err == nil {
			created, err = n.transact(ctx, to, value, data)
		}
		return created
	}
	deploy := func(file string, args ...[]byte) common.Address {
		code, codeErr := bytecode(filepath.Join(modules, "@uniswap", file))
		err = errors.Join(err, codeErr)
		for _, arg := range args {
			code = slices.Concat(code, common.LeftPadBytes(arg, 32))
		}
		return send(nil, nil, code)
	}
	m.base = deploy("v2-periphery/build/WETH9.json")
	m.quote = deploy("v2-core/build/ERC20.json", tokens(50*poolCoins*firstPrice).Bytes())
	factory := deploy("v2-core/build/UniswapV2Factory.json", n.owner[:])
	m.router = deploy("v2-periphery/build/UniswapV2Router02.json", factory[:], m.base[:])
	send(&m.base, tokens(50*poolCoins), deposit.Pack())
	send(&m.base, nil, approve.Pack(m.router, evm.Pow10(60)))
	send(&m.quote, nil, approve.Pack(m.router, evm.Pow10(60)))
	send(&m.router, nil, addLiquidity.Pack(m.base, m.quote, tokens(poolCoins), tokens(poolCoins*firstPrice),
		common.Big0, common.Big0, n.owner, noDeadline))
	if err == nil {
		m.pair, err = n.read(ctx, factory, getPair, m.base, m.quote).Address()
	}
	return m, err
}

// bytecode reads a contract's code from the file that its compiler wrote.
func bytecode(file string) ([]byte, error) {
	var compiled struct{ Bytecode string }
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &compiled)
	}
	return common.FromHex(compiled.Bytecode), err
}

// The other traders sell and buy these parts of the pool's reserve. That moves the price by about -0.4 %
// and +5 %.
const (
	saleShare = 500
	buyShare  = 40
)

// simulateTraders lowers the price in each block while the agent could buy, and raises it once after each
// buy. So no swap of the agent meets a worse price than it has seen.
func (m *market) simulateTraders(ctx context.Context, blockTime time.Duration) error {
	var raised bool
	burned := new(big.Int)
	for {
		var coins, allowed, atBurnAddress, poolBase, poolQuote *big.Int
		for into, r := range map[**big.Int]*evm.Read{
			&coins:         m.read(ctx, m.base, evm.BalanceOf, m.wallet),
			&allowed:       m.read(ctx, m.quote, evm.Allowance, m.wallet, m.router),
			&atBurnAddress: m.read(ctx, m.quote, evm.BalanceOf, burnAddress),
			&poolBase:      m.read(ctx, m.base, evm.BalanceOf, m.pair),
			&poolQuote:     m.read(ctx, m.quote, evm.BalanceOf, m.pair),
		} {
			var err error
			if *into, err = r.Uint(); err != nil {
				return err
			}
		}
		if atBurnAddress.Cmp(burned) != 0 {
			burned = atBurnAddress
			amount, _ := evm.FromUnits(burned, decimals, fixed.Floor) // it is less than the agent's capital
			fmt.Printf("The burn address holds %s of the quote token.\n", amount)
		}
		holds := coins.Sign() > 0
		var err error
		switch {
		case holds && !raised:
			fmt.Println("The agent has bought. Simulated traders raise the price by 5 %.")
			err = m.trade(ctx, poolQuote, buyShare, m.quote, m.base)
		case !holds && allowed.Sign() > 0 && poolBase.Cmp(tokens(2*poolCoins)) < 0: // down to a quarter
			err = m.trade(ctx, poolBase, saleShare, m.base, m.quote)
		default:
			_ = await(ctx, blockTime/4, func() bool { return false }) // it only waits
		}
		raised = holds
		if err != nil {
			return err
		}
	}
}

// trade swaps a part of the pool's reserve of the token from.
func (m *market) trade(ctx context.Context, reserve *big.Int, share int64, from, to common.Address) error {
	amount := new(big.Int).Quo(reserve, big.NewInt(share))
	data := swap.Pack(amount, common.Big1, []common.Address{from, to}, m.owner, noDeadline)
	_, err := m.transact(ctx, &m.router, nil, data)
	return err
}
