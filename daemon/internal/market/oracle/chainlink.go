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

// latestRoundData is a method of a Chainlink feed's proxy (AggregatorV3Interface). It returns
// roundId, answer, startedAt, updatedAt and answeredInRound.
var latestRoundData = evm.NewMethod("latestRoundData()", "uint80", "int256", "uint256", "uint256", "uint80")

// oldestBlock is the age beyond which a chain or its node stands still. A feed can't follow the market there,
// although its last round may be younger than its heartbeat.
const oldestBlock = time.Minute

// chainlink reads a feed of the Chainlink network from its contract.
type chainlink struct {
	name string
	node *node
	feed common.Address
	// decimals of the answers, as configured or as first seen, and -1 until then. A feed whose
	// decimals change is rejected: it is a different feed.
	decimals atomic.Int64
}

func newChainlink(name string, c config.ChainlinkSource) (Source, error) {
	n, err := newNode(c.RPCURL, c.Secret, c.ChainID)
	if err != nil {
		return nil, fmt.Errorf("chainlink.%w", err)
	}
	s := &chainlink{name: name, node: n}
	s.feed, err = evm.ParseAddress(c.Feed)
	if err != nil {
		return nil, fmt.Errorf("chainlink.feed: %w", err)
	}
	s.decimals.Store(-1)
	if c.Decimals != nil {
		s.decimals.Store(*c.Decimals)
	}
	return remote.New(s), nil
}

// Name implements remote.Fetcher.
func (s *chainlink) Name() string { return s.name }

// Fetch implements remote.Fetcher.
func (s *chainlink) Fetch(ctx context.Context, nowMS int64) (Quote, *remote.Failure) {
	began := time.Now()
	round := evm.ContractCall(s.feed, latestRoundData)
	decimals := evm.ContractCall(s.feed, evm.Decimals)
	head, failure := s.node.read(ctx, round, decimals)
	q := timedQuote(nowMS, began, 0)
	if failure != nil {
		return q, failure
	}
	if age := time.UnixMilli(nowMS).Sub(time.Unix(int64(head.Time), 0)); age > oldestBlock {
		return q, remote.Failed(remote.Node, fmt.Errorf("the chain or its node stands still, "+
			"because the latest block is %v old", age.Round(time.Second)))
	}
	d, err := decimals.Uint8()
	if err != nil {
		return q, callFailure(err)
	}
	if known := s.decimals.Load(); known >= 0 && known != int64(d) {
		return q, &remote.Failure{
			Code:      remote.Price,
			Detail:    fmt.Sprintf("expected a feed of %d decimals, found %d", known, d),
			Responded: true,
		}
	}
	values, err := round.Values()
	if err != nil {
		return q, callFailure(err)
	}
	roundID := values[0].(*big.Int)
	answer := values[1].(*big.Int)
	updatedAt := values[3].(*big.Int)
	answeredIn := values[4].(*big.Int)
	if failure := checkRound(roundID, answer, updatedAt, answeredIn, uint64(head.Time)); failure != nil {
		return q, failure
	}
	q.Price, err = evm.FromUnits(answer, d, fixed.Floor)
	if err != nil {
		return q, remote.Failed(remote.Price, err)
	}
	if q.Price == 0 {
		return q, &remote.Failure{
			Code:      remote.Price,
			Detail:    "expected at least 0.000000001, found less",
			Responded: true,
		}
	}
	s.decimals.Store(int64(d))
	q.Published = updatedAt.Int64() * 1000
	return q, nil
}

// checkRound returns why a round is unusable, or nil. A valid round has a price above 0 that was
// answered in the same round, and was updated by the newest block.
func checkRound(roundID, answer, updatedAt, answeredIn *big.Int, newest uint64) *remote.Failure {
	invalid := func(code remote.Code, format string, args ...any) *remote.Failure {
		return &remote.Failure{Code: code, Detail: fmt.Sprintf(format, args...), Responded: true}
	}
	switch {
	case answer.Sign() <= 0:
		return invalid(remote.Price, "expected an answer above 0, found %s", answer)
	case answeredIn.Cmp(roundID) < 0:
		return invalid(remote.Price, "expected an answer of round %s, found that of round %s", roundID, answeredIn)
	case updatedAt.Sign() == 0:
		return invalid(remote.Time, "round %s is not complete: it has no timestamp", roundID)
	case !updatedAt.IsUint64() || updatedAt.Uint64() > newest:
		return invalid(remote.Time, "expected a time no later than the latest block's, %d, found %s", newest, updatedAt)
	}
	return nil
}
