package oracle

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// node is the EVM node that a source queries.
type node struct {
	client  *evm.Client
	chainID int64
}

func newNode(url string, secret credential.Dir, chainID int64) (*node, error) {
	client, err := evm.Dial(url, secret)
	if err != nil {
		return nil, fmt.Errorf("rpcURL: %w", err)
	}
	return &node{client, chainID}, nil
}

// read fetches the newest block and these contract reads in one batch. It fails if the node serves
// another chain. Each read carries its own error.
func (n *node) read(ctx context.Context, reads ...*evm.Read) (*evm.Head, *remote.Failure) {
	var (
		chain hexutil.Uint64
		head  *evm.Head
	)
	calls := []*evm.Call{evm.ChainIDCall(&chain), evm.HeadCall(evm.Latest, &head)}
	for _, r := range reads {
		calls = append(calls, &r.Call)
	}
	_ = n.client.Do(ctx, calls...) // each call has its own error
	for _, c := range calls[:2] {
		if c.Err != nil {
			return nil, callFailure(c.Err)
		}
	}
	switch {
	case int64(chain) != n.chainID:
		return nil, &remote.Failure{
			Code:   remote.Node,
			Detail: fmt.Sprintf("expected chain %d, found %d", n.chainID, uint64(chain)),
		}
	case head == nil:
		return nil, &remote.Failure{Code: remote.Node, Detail: "the node returned no latest block"}
	}
	return head, nil
}

// callFailure converts a call's error to a failure.
func callFailure(err error) *remote.Failure {
	var e *evm.Error
	if !errors.As(err, &e) {
		return remote.Failed(remote.Node, err)
	}
	f := &remote.Failure{Code: remote.Connect, Detail: e.Text, Passing: true}
	switch {
	case e.Credential != nil:
		return remote.Failed(remote.Credentials, e.Credential)
	case e.Timeout:
		return &remote.Failure{Code: remote.Deadline}
	case e.Code == http.StatusTooManyRequests && e.Kind == evm.HTTPError:
		return &remote.Failure{Code: remote.RateLimit, Detail: e.Text, After: remote.DefaultWait}
	case e.Kind == evm.HTTPError:
		f.Code = remote.StatusCode(e.Code)
		f.Passing = false
	case e.Kind == evm.RPCError:
		f.Code = remote.Node
		f.Passing = false
	}
	return f
}
