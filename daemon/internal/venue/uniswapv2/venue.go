package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Config configures the venue.
type Config struct {
	// RPCURL is the node's URL. $(KEY) in it stands for a key of Secret.
	RPCURL string
	Secret credential.Dir
	// ChainID is the chain that the node must serve, above 0.
	ChainID int64
	// Router, Base, Quote and Account are the addresses of the router, the two tokens, and the
	// account whose key is in KeyFile.
	Router, Base, Quote, Account string
	// BurnAddress is where a burn is sent. If it is empty, a burn calls the quote token's own
	// burn(uint256).
	BurnAddress string
	// KeyFile has a private key in hex, or an encrypted keystore whose password is in PasswordFile.
	KeyFile, PasswordFile credential.File
	// BuysFile records the day's buys, if the key's owner limits them.
	BuysFile string
	// FeeBpsBuy and FeeBpsSell are the pool's fee, 0 to 5000.
	FeeBpsBuy, FeeBpsSell int64
	// Confirmations is the depth at which a receipt is final, counting its own block, 1 to 256. An
	// outcome that leaves coins in the wallet needs at most 2. Non-archive nodes keep the state of only
	// the last 128 blocks, so use an archive node above that.
	Confirmations int64
	// GasMarginBps is the margin on top of the node's estimate that the gas limit must cover.
	GasMarginBps int64
	// MaxGasPriceGwei is the maximum price per unit of gas.
	MaxGasPriceGwei int64
	// MaxBuyGas is the most that a buy may cost in gas, in quote units; 0 for no limit.
	MaxBuyGas fixed.Value
	// MaxDiscountBps is how far the pool's price may be below a buy's reference price; 0 for no limit.
	MaxDiscountBps int64
	// NativePrice is the price of one native coin in quote units, for booking gas. If it is 0, base
	// must be the wrapped native coin, and its price is used.
	NativePrice fixed.Value
	// Now is the wall clock that the newest block is compared with; nil means time.Now.
	Now func() time.Time
}

const (
	// firstGas is the gas limit until an estimate requires more. A first swap was estimated at
	// 476,000; with the default margin that is within it.
	firstGas = 1_200_000
	// maxGas caps a transaction's gas limit, whatever the node estimates.
	maxGas = 16_000_000
)

// Venue trades one pair through a router. Only the loop calls it, so it has no lock.
type Venue struct {
	config Config
	market market
	key    *evm.Key
	client *evm.Client
	// pair is the pool's address, set by ready; nothing is submitted until then.
	pair *common.Address
	// blockTime is the chain's average block interval as last measured by measureBlockTime.
	blockTime time.Duration
	// need is the gas limit that the next ticket has.
	need uint64
	// last is the last tick's ticket, nil before one, and next the lowest nonce that the account may
	// still use, as far as is known.
	last *ticket
	next uint64
	// sent are the last transactions that this process may have submitted.
	sent []*orderTx
	// looked records up to which block a transaction is known to have made no transfer.
	looked map[common.Hash]uint64
	// revertedSale is the last booked transaction if that was a sale that reverted, and otherwise nil.
	revertedSale *ticket
	// booked and hasPosition are the arguments of Follow. minedAgain is the booked receipt after a
	// reorganisation that has not changed the amounts.
	booked      func() core.ChainState
	hasPosition func() bool
	minedAgain  core.Receipt

	// The fields below only serve Obstacles.

	// wallet is the last one read, or nil if that has failed or a transaction has changed it since.
	// nodeErr is why the last request has failed, or nil.
	wallet  *wallet
	nodeErr error
	lastBuy buyTerms
	// saleGas is the gas of the last simulated sale that succeeded, and saleRevert is why the last one
	// reverted, or "".
	saleGas    uint64
	saleRevert string
}

var (
	_ venue.Venue        = (*Venue)(nil)
	_ venue.ResendTokens = (*Venue)(nil)
	_ venue.Chain        = (*Venue)(nil)
)

// New reads the key and checks the settings; the node is first contacted at the first call. It
// fails if an address, a number or the node's URL is invalid, if base and quote are the same token,
// or if the key can't be read or used for this account and node.
func New(c Config) (*Venue, error) {
	v := &Venue{config: c, need: firstGas, looked: map[common.Hash]uint64{}}
	v.booked = func() core.ChainState { return core.ChainState{} }
	v.hasPosition = func() bool { return false }
	v.market.chainID = big.NewInt(c.ChainID)
	for _, a := range []struct {
		name, text string
		into       *common.Address
	}{
		{"router", c.Router, &v.market.router},
		{"base", c.Base, &v.market.base},
		{"quote", c.Quote, &v.market.quote},
		{"account", c.Account,
			&v.market.account},
	} {
		parsed, err := evm.ParseAddress(a.text)
		if err != nil {
			return nil, fmt.Errorf("uniswapV2: %s: %w", a.name, err)
		}
		*a.into = parsed
	}
	if c.BurnAddress != "" {
		to, err := evm.ParseAddress(c.BurnAddress)
		if err != nil {
			return nil, fmt.Errorf("uniswapV2: burn address: %w", err)
		}
		v.market.burnTo = &to
	}
	switch {
	case v.market.base == v.market.quote:
		return nil, errors.New("uniswapV2: expected two tokens, found base and quote to be the same")
	case c.ChainID <= 0 || c.Confirmations < 1 || c.Confirmations > 256 || c.MaxGasPriceGwei < 1 || c.GasMarginBps < 0:
		return nil, fmt.Errorf("uniswapV2: expected a chain above 0, 1 to 256 confirmations, "+
			"a price of gas of at least 1 gwei and a margin of at least 0 bps, "+
			"found %d, %d, %d and %d", c.ChainID, c.Confirmations, c.MaxGasPriceGwei, c.GasMarginBps)
	}
	node, err := c.Secret.URL(c.RPCURL)
	if err != nil {
		return nil, fmt.Errorf("uniswapV2: %w", err)
	}
	v.key, err = readKey(node.Reveal(), c.KeyFile, c.PasswordFile, v.market.account)
	if err != nil {
		return nil, fmt.Errorf("uniswapV2: %w", err)
	}
	v.client, err = evm.Dial(c.RPCURL, c.Secret)
	if err != nil {
		return nil, fmt.Errorf("uniswapV2: %w", err)
	}
	if v.config.Now == nil {
		v.config.Now = time.Now
	}
	return v, nil
}

// Name implements venue.Venue.
func (*Venue) Name() string { return "uniswapV2" }

// The router and factory methods that are read.
var (
	factoryMethod = evm.NewMethod("factory()", "address")
	wethMethod    = evm.NewMethod("WETH()", "address")
	getPairMethod = evm.NewMethod("getPair(address,address)", "address")
)

// ready loads the chain's metadata once. It checks the chain's ID and the pair, and reads the
// decimals of the tokens.
func (v *Venue) ready(ctx context.Context) error {
	if v.pair != nil {
		return nil
	}
	m := v.market
	var chain hexutil.Uint64
	baseDecimals := evm.ContractCall(m.base, evm.Decimals)
	quoteDecimals := evm.ContractCall(m.quote, evm.Decimals)
	factory := evm.ContractCall(m.router, factoryMethod)
	weth := evm.ContractCall(m.router, wethMethod)
	chainCall := evm.ChainIDCall(&chain)
	var head *evm.Head
	if err := v.client.Do(ctx, chainCall, evm.HeadCall(evm.Latest, &head), &baseDecimals.Call, &quoteDecimals.Call,
		&factory.Call, &weth.Call); chainCall.Err != nil {
		return err
	}
	if err := v.rightChain(chain); err != nil {
		return err
	}
	if head != nil {
		v.measureBlockTime(ctx, head)
	}
	if err := v.current(head); err != nil {
		return err
	}
	var err error
	m.baseDecimals, err = decimals("base", baseDecimals)
	if err != nil {
		return err
	}
	m.quoteDecimals, err = decimals("quote", quoteDecimals)
	if err != nil {
		return err
	}
	factoryAddress, err := factory.Address()
	if err != nil {
		return fmt.Errorf("router %s: %w", m.router.Hex(), err)
	}
	if v.config.NativePrice == 0 {
		wrapped, err := weth.Address()
		if err != nil {
			return fmt.Errorf("router %s: %w", m.router.Hex(), err)
		}
		if wrapped != m.base {
			return fmt.Errorf("expected a native price, or the wrapped native coin %s as base, "+
				"found no price and base %s", wrapped.Hex(), m.base.Hex())
		}
	}
	getPair := evm.ContractCall(factoryAddress, getPairMethod, m.base, m.quote)
	_ = v.client.Do(ctx, &getPair.Call) // Address has the error
	pair, err := getPair.Address()
	switch {
	case err != nil:
		return fmt.Errorf("factory %s: %w", factoryAddress.Hex(), err)
	case pair == common.Address{}:
		return fmt.Errorf("factory %s: expected a pair of %s and %s, found none",
			factoryAddress.Hex(), m.base.Hex(), m.quote.Hex())
	}
	v.market = m
	v.pair = &pair
	return nil
}

// The block time is the average over the last fewBlocks. Timestamps are whole seconds, so it is the
// average over manyBlocks if blocks take less than a second.
const (
	fewBlocks  = 8
	manyBlocks = 64
)

// BlockTime implements venue.Chain.
func (v *Venue) BlockTime() time.Duration { return v.blockTime }

// measureBlockTime sets blockTime. It leaves out the genesis block, whose timestamp is arbitrary.
func (v *Venue) measureBlockTime(ctx context.Context, head *evm.Head) {
	var few, many *evm.Head
	before := func(blocks int64) string { return evm.Tag(uint64(max(int64(head.Number)-blocks, 1))) }
	_ = v.client.Do(ctx, evm.HeadCall(before(fewBlocks), &few), evm.HeadCall(before(manyBlocks), &many))
	for _, past := range []*evm.Head{few, many} {
		if past == nil || past.Number >= head.Number || past.Time > head.Time {
			continue
		}
		v.blockTime = time.Duration(head.Time-past.Time) * time.Second / time.Duration(head.Number-past.Number)
		if v.blockTime >= time.Second {
			return
		}
	}
}

func decimals(name string, r *evm.Read) (uint8, error) {
	n, err := r.Uint8()
	if err == nil && n > evm.MaxDecimals {
		err = fmt.Errorf("expected at most %d decimals, found %d", evm.MaxDecimals, n)
	}
	if err != nil {
		return 0, fmt.Errorf("%s token: %w", name, err)
	}
	return n, nil
}

func (v *Venue) rightChain(found hexutil.Uint64) error {
	if uint64(found) != v.market.chainID.Uint64() {
		return fmt.Errorf("expected a node of chain %d, found one of chain %d", v.config.ChainID, found)
	}
	return nil
}

// Account implements venue.Venue: the balances at the newest block, and the ticket for the next
// order.
func (v *Venue) Account(ctx context.Context) core.Account {
	w, err := v.readWallet(ctx)
	if err != nil {
		return core.Account{Err: err.Error()}
	}
	m := &v.market
	v.last = v.newTicket(ctx, w)
	v.next = w.nonce
	a := core.Account{
		Base:        venue.Balance(new(big.Rat).SetFrac(w.base, evm.Pow10(m.baseDecimals))),
		Quote:       venue.Balance(new(big.Rat).SetFrac(w.quote, evm.Pow10(m.quoteDecimals))),
		ResendToken: v.last.String(),
	}
	a.Lot.Step = amountOf(common.Big1, m.baseDecimals) // 0 beyond nine decimals
	return a
}

// oldestBlock is the lower bound of the block age at which a node counts as stalled or cut off from
// its peers. The limit is ten block times, to allow for empty slots, but at least this.
const oldestBlock = 30 * time.Second

// maxAhead is how far the newest block may be ahead of our clock. It bounds the correction of
// deadlines, and so the time by which a lying node could prolong an order.
const maxAhead = 10 * time.Minute

// age returns how old a block is by our clock. It is negative if our clock is behind.
func (v *Venue) age(head *evm.Head) time.Duration {
	return v.config.Now().Sub(time.Unix(int64(head.Time), 0))
}

// stalledError reports a node whose newest block is too old.
type stalledError struct {
	block      uint64
	age, limit time.Duration
}

// Error names the block and its age.
func (e *stalledError) Error() string {
	return fmt.Sprintf("expected a newest block at most %v old, found block %d made %v ago", e.limit, e.block, e.age)
}

// current checks that the newest block is recent and of a supported kind.
func (v *Venue) current(head *evm.Head) error {
	if head == nil || head.BaseFee == nil {
		return errors.New("expected a newest block with a base fee (EIP-1559), found none")
	}
	limit := max(10*v.blockTime, oldestBlock)
	switch age := v.age(head).Round(time.Second); {
	case age > limit:
		return &stalledError{block: uint64(head.Number), age: age, limit: limit}
	case age < -maxAhead:
		return fmt.Errorf("expected a newest block at most %v ahead of our clock, found block %d made %v ahead",
			maxAhead, head.Number, age.Abs())
	}
	return nil
}

func (v *Venue) maxGasPrice() *big.Int {
	return new(big.Int).Mul(big.NewInt(v.config.MaxGasPriceGwei), gwei)
}

// maxSent is how many transactions are remembered: far more than can be pending at once.
const maxSent = 32

// remember records that the node may have the transaction.
func (v *Venue) remember(m *orderTx) {
	for _, s := range v.sent {
		if s.tx.Hash() == m.tx.Hash() {
			return
		}
	}
	v.sent = append(v.sent, m)
	if len(v.sent) > maxSent {
		v.sent = v.sent[1:]
	}
}

// maxWait is the time after which a transaction is taken for dropped, in seconds. Otherwise its fees could
// keep every later buy above MaxBuyGas.
const maxWait = 600

// waiting returns the dearest recent transaction with t's nonce that the node may have, or nil. A
// transaction of t must pay more to replace it.
func (v *Venue) waiting(t *ticket) (dearest *ticket) {
	for _, s := range v.sent {
		recent := s.most == nil || t.time <= s.time+maxWait
		if s.nonce == t.nonce && recent && (dearest == nil || s.tip.Cmp(dearest.tip) >= 0) {
			dearest = s.ticket
		}
	}
	return dearest
}
