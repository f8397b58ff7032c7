package mcp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// requestTimeout bounds one request to the agent, and maxResponse its response in bytes.
const (
	requestTimeout = 8 * time.Second
	maxResponse    = 32 << 20
)

var client = sync.OnceValue(httpx.NewClient)

// Remote is the Link to an agent in another process of this machine.
type Remote struct {
	// StatusURL and InboxURL are the addresses of the agent's two ports. InboxURL is empty for an
	// agent without an inbox.
	StatusURL, InboxURL string
	// AgentID, if set, is sent as httpx.AgentHeader, so that no other agent at those addresses responds.
	AgentID string
	// ReadToken is sent to StatusURL as a bearer token.
	ReadToken string
	// LedgerDir is the folder of the agent's ledger.
	LedgerDir string
	// Token is the file of the inbox's token. It is read for each proposal, so it may be rotated.
	Token credential.File
	// EditWaits, if set, reports whether the manifest has changed since the agent started.
	EditWaits func() bool
}

func (a *Remote) ledgerDir() string { return a.LedgerDir }

func (a *Remote) editWaits() bool { return a.EditWaits != nil && a.EditWaits() }

func (a *Remote) status(ctx context.Context) (*report.Status, error) {
	s := &report.Status{}
	return s, a.get(ctx, "/statusz", s)
}

func (a *Remote) history(ctx context.Context, q history.Query) (*history.Response, error) {
	h := &history.Response{}
	return h, a.get(ctx, fmt.Sprintf("/ticks?from=%d&last=%d", q.From, q.Last), h)
}

func (a *Remote) trades(ctx context.Context) (*trades.List, error) {
	list := &trades.List{}
	return list, a.get(ctx, "/trades", list)
}

func (a *Remote) send(ctx context.Context, body []byte) (code int, r strategy.Reply, err error) {
	inbox, err := url.Parse(a.InboxURL)
	if err != nil || inbox.Host == "" {
		return 0, r, errNoInbox
	}
	token, err := a.Token.Token(a.InboxURL, inbox.Host)
	if err != nil {
		return 0, r, fmt.Errorf("nothing was proposed. Tell the user that the token can't be used (%w)", err)
	}
	const unknownArrival = "so it is unknown whether the proposal arrived. " +
		"Retry with the same id, and if that fails ask the user to check the agent's log"
	header := http.Header{"Authorization": {"Bearer " + token.Reveal()}, "Content-Type": {"application/json"}}
	code, body, err = a.do(ctx, http.MethodPost, a.InboxURL, header, body)
	if err != nil {
		return 0, r, fmt.Errorf("the inbox at %s did not respond (%w), %s", a.InboxURL, err, unknownArrival)
	}
	accepted := code == http.StatusAccepted && json.Unmarshal(body, &r) == nil
	if !accepted && refusals[code] == "" {
		return 0, r, fmt.Errorf("%s responded with HTTP %d and no receipt, %s", a.InboxURL, code, unknownArrival)
	}
	return code, r, nil
}

// get decodes the response of an endpoint of the status port.
func (a *Remote) get(ctx context.Context, path string, into any) error {
	header := http.Header{"Authorization": {"Bearer " + a.ReadToken}}
	code, body, err := a.do(ctx, http.MethodGet, a.StatusURL+path, header, nil)
	if err != nil {
		return fmt.Errorf("the agent is unreachable at %s (%w), so its position is unknown. "+
			"Ask the user to check that taud run is running", a.StatusURL, err)
	}
	if code != http.StatusOK || json.Unmarshal(body, into) != nil {
		return fmt.Errorf("%s%s responded with HTTP %d and not with an agent's data, so the position is unknown. "+
			"Ask the user to check that the agent runs this version of taud", a.StatusURL, path, code)
	}
	return nil
}

// do sends a request, and returns the response's status code and body. Its errors are safe to show.
func (a *Remote) do(ctx context.Context, method, address string, header http.Header, body []byte) (int, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return 0, nil, httpx.Cause(err)
	}
	request.Header = header
	if a.AgentID != "" {
		request.Header.Set(httpx.AgentHeader, a.AgentID)
	}
	response, err := client().Do(request)
	if err != nil {
		return 0, nil, httpx.Cause(err)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusMisdirectedRequest {
		return 0, nil, errors.New("another agent has this address now")
	}
	if body, err = io.ReadAll(io.LimitReader(response.Body, maxResponse)); err != nil {
		return 0, nil, httpx.Cause(err)
	}
	return response.StatusCode, body, nil
}
