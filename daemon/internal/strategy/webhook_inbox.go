package strategy

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

const (
	// maxQueued is the maximum number of proposals queued for the next tick, besides one flat.
	maxQueued = core.MaxPushed - 1
	// Keeps can't fill the queue, or a flood of them would shut out a long. Those that change nothing
	// also leave room for one that raises a stop or sells a part.
	maxKeeps     = maxQueued - 2
	maxIdleKeeps = maxKeeps - 2
	// maxPushed bounds the body of a pushed proposal, in bytes, and maxID its ID. A flat may have
	// maxExit, so that a long comment does not prevent a sale.
	maxPushed = 16 << 10
	maxExit   = 256 << 10
	maxID     = core.MaxProposalID
	// After freeGuesses requests without the token in a minute, each further one waits guessDelay for
	// its response. Valid signals never wait: a lockout would let anyone block an exit.
	freeGuesses = 10
	guessDelay  = time.Second
	// Beyond futileRate a second, webhooks that queue nothing wait guessDelay too, which slows down a
	// sender in a loop.
	futileRate = 100
)

// Inbox receives pushed proposals (webhooks) on its own port. A sender never waits for a tick. A
// tick never waits for a sender, only for the disk while an exit is being persisted.
type Inbox struct {
	// OnUnauthorized, if set before the first Expect, is called for each request without the token.
	OnUnauthorized func()
	// OnSignal, if set before Restore, is called for each webhook with the token. It gets why it was
	// refused, or "" if it was accepted. Restore calls it if an earlier process refused its last signal.
	OnSignal func(refusal string)
	// Fence, if set before the first Expect, returns an error while this daemon may not write the ledger.
	// No proposal is accepted then, because the next daemon may have another disk.
	Fence func() error
	// AgentID, if set before the first Expect, is the one value of httpx.AgentHeader that is served.
	AgentID string
	// Market, if set before the first Expect, is the only market that a signal may name.
	Market string
	// MCP, if set before the first Expect, serves the requests for /mcp that carry the token. It
	// does not see the token.
	MCP http.Handler

	token    credential.File
	stateDir string // see webhook_persistence.go
	interval time.Duration
	listener *httpx.Listener
	// serve begins to serve a handler, and release ends that.
	serve   func(http.Handler)
	release func() error
	log     logr.Logger
	begin   sync.Once
	exposed sync.Once // warns of the reading token in a URL
	// refusals limits how often a refused signal is logged, and tokenErrors an unreadable token.
	refusals, tokenErrors rate.Sometimes
	futile                *rate.Limiter

	// senderMu lets only one sender at a time wait for mu. Each may write to the disk, and a tick must
	// not queue behind all of them.
	senderMu sync.Mutex

	// refusalMu guards refused, and the file that mirrors it. No tick waits for this lock.
	refusalMu sync.Mutex
	refused   bool

	// closed is written with senderMu and refusalMu, so either lock is enough to read it.
	closed bool

	mu       sync.Mutex
	waiting  []arrived // oldest first
	next     Next
	schedule Schedule
	arrival  chan struct{} // see Arrived
	guesses  int           // requests without the token
	since    time.Time     // the start of the minute in which guesses are counted
}

// arrived is a proposal that waits for the next tick.
type arrived struct {
	core.Proposal
	at time.Time
}

// Next is what an Inbox reports to senders about the next tick.
type Next struct {
	Tick uint64
	// Starting is set before the first tick. No price is known then, so a reply predicts nothing.
	Starting bool
	// Held is set if a position is open, or a pending order may still open one. Selling is set instead
	// once its exit has begun.
	Held, Selling bool
	// Buying is set with Held while the buy is open, and nothing of it has filled.
	Buying bool
	// NeedsApproval is set if the owner must approve each buy.
	NeedsApproval bool
	// Waiting is set if a long waits for its price or its try.
	Waiting bool
	// Requested is set if a buy awaits approval.
	Requested bool
	// Stop and Target are the strategy's prices for the position, or for the long that has yet to
	// buy; 0 for none.
	Stop, Target fixed.Value
	// Blocked is why buying is blocked now; empty if it is allowed.
	Blocked string
	// PartialExit describes what the tick would do with a share to hold, as in "sells 0.5". stop is the
	// stop that was pushed with the share, or 0. Any goroutine may call it.
	PartialExit func(hold, stop fixed.Value) string
	// Seen holds the core.ProposalDigest of each ID that was already processed.
	Seen []string
}

// NewInbox binds the address, or keeps trying if it is busy. It serves no requests
// until the first call of Expect. stateDir is the agent's state folder, which must exist by then.
// interval is the time between two ticks.
func NewInbox(
	listen string, token credential.File, stateDir string, interval time.Duration, log logr.Logger,
) (*Inbox, error) {
	l, err := httpx.Listen(listen, log)
	if err != nil {
		return nil, fmt.Errorf("--inbox-listen: expected an address such as \":8081\", found %q: %w", listen, err)
	}
	i := newInbox(l, token, stateDir, interval, log)
	server := httpx.NewServer(nil, log)
	i.release = func() error { return errors.Join(server.Close(), l.Close()) }
	i.serve = func(h http.Handler) {
		server.Handler = h
		task.Go(task.Crash, func() {
			if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
				log.Error(err, "inbox server stopped")
			}
		})
	}
	return i, nil
}

// MountInbox is NewInbox for a path on a shared port.
func MountInbox(
	m *httpx.Mount, token credential.File, stateDir string, interval time.Duration, log logr.Logger,
) *Inbox {
	i := newInbox(m.Listener, token, stateDir, interval, log)
	detach := func() {}
	i.serve = func(h http.Handler) { detach = m.Attach(h) }
	i.release = func() error {
		detach()
		return nil
	}
	return i
}

func newInbox(
	l *httpx.Listener, token credential.File, stateDir string, interval time.Duration, log logr.Logger,
) *Inbox {
	return &Inbox{
		token:       token,
		stateDir:    stateDir,
		interval:    interval,
		arrival:     make(chan struct{}, 1),
		futile:      rate.NewLimiter(futileRate, futileRate),
		listener:    l,
		log:         log,
		refusals:    rate.Sometimes{First: 10, Interval: time.Minute},
		tokenErrors: rate.Sometimes{Interval: time.Minute},
	}
}

// Listener returns the inbox's listener.
func (i *Inbox) Listener() *httpx.Listener { return i.listener }

// Close releases the address. It waits only for a write to the state folder. Requests that are still in
// flight write nothing afterwards, because the folder may belong to the next daemon by then.
func (i *Inbox) Close() error {
	i.senderMu.Lock()
	i.refusalMu.Lock()
	i.closed = true
	i.refusalMu.Unlock()
	i.senderMu.Unlock()
	return i.release()
}

// Expect announces the next tick. Call it as soon as the daemon may write the ledger, and at the end of
// every tick.
func (i *Inbox) Expect(next Next) {
	i.mu.Lock()
	i.next = next
	i.mu.Unlock()
	i.begin.Do(func() { i.serve(httpx.OnlyFor(i.AgentID, i)) })
}

// Take returns what was pushed since the last call, oldest first.
func (i *Inbox) Take() []core.Proposal {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.next.Held && i.fold().Want == core.Flat { // for the replies during this tick
		i.next.Held = false
		i.next.Selling = true
	}
	all := i.queued()
	i.waiting = nil
	return all
}

// HasFlat reports whether the queued proposals amount to a flat.
func (i *Inbox) HasFlat() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.fold().Want == core.Flat
}

// queued returns the queued proposals with their present ages. The caller holds mu.
func (i *Inbox) queued() (all []core.Proposal) {
	now := time.Now()
	for _, each := range i.waiting {
		// The monotonic clock stands still in sleep, and the wall clock can be set back.
		each.AgeMS = max(now.Sub(each.at), now.Sub(each.at.Round(0))).Milliseconds()
		all = append(all, each.Proposal)
	}
	return all
}

// Arrived returns a channel that receives after a proposal was queued.
func (i *Inbox) Arrived() <-chan struct{} { return i.arrival }

// fold returns what the queued proposals amount to. The caller holds mu.
func (i *Inbox) fold() core.Folded {
	// A duplicate can be queued while a tick is processing the original.
	return core.Fold(i.queued(), i.next.Seen, i.next.Held)
}

// Reply is the response to a sender. It has a Message or an Error.
type Reply struct {
	Tick    uint64 `json:"tick,omitempty"`
	ID      string `json:"id,omitempty"`
	Message string `json:"message,omitempty"`
	Error   string `json:"error,omitempty"`
	// At is the latest time of the tick, if the proposal has to wait for it.
	At time.Time `json:"at,omitzero"`
	// Warning describes a part of the proposal that is ignored.
	Warning string `json:"warning,omitempty"`
	// Duplicate is set if the proposal was ignored because its ID was seen before.
	Duplicate bool `json:"duplicate,omitempty"`

	// otherBuy is set for a long in another market, and lostExit for a flat whose ID is a duplicate,
	// while the position is still held.
	otherBuy, lostExit bool
}

const duplicateMessage = "ignored, because this is a duplicate id"

// IsMCPPath reports whether path, without the agent's name, is that of the MCP endpoint. The endpoint
// is outside /inbox/, which an Ingress may publish for webhooks.
func IsMCPPath(path string) bool { return path == "/mcp" || path == "/mcp/" }

// ServeHTTP checks the token, and then accepts one proposal or passes the request on to MCP.
func (i *Inbox) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	granted := i.authenticate(w, r)
	if granted == noAccess {
		return
	}
	httpx.Trust(r)
	if i.MCP != nil && IsMCPPath(r.URL.Path) {
		r = r.Clone(r.Context())
		r.Header.Del("Authorization")
		i.MCP.ServeHTTP(w, r)
		return
	}
	status, response := i.receive(w, r)
	queuedNothing := response.Error != "" || response.Duplicate
	if queuedNothing && !i.futile.Allow() {
		httpx.Delay(r, guessDelay)
	}
	if granted == proposeOnly {
		response = response.receipt()
	}
	i.respond(w, status, response)
}

func (i *Inbox) respond(w http.ResponseWriter, status int, response Reply) {
	w.Header().Set("Content-Type", "application/json")
	switch status {
	case http.StatusUnauthorized:
		w.Header().Set("WWW-Authenticate", "Bearer")
	case http.StatusMethodNotAllowed:
		w.Header().Set("Allow", http.MethodPost)
	case http.StatusTooManyRequests:
		w.Header().Set("Retry-After", strconv.Itoa(max(1, int(min(i.interval, time.Minute)/time.Second))))
	}
	w.WriteHeader(status)
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	_ = e.Encode(response) // the sender may be gone
}

func (i *Inbox) receive(w http.ResponseWriter, r *http.Request) (status int, _ Reply) {
	if r.Method != http.MethodPost {
		return http.StatusMethodNotAllowed, Reply{Error: "expected the method POST, found " + r.Method}
	}
	status, response := i.readSignal(w, r)
	if status == http.StatusNotFound { // An MCP client with the wrong URL has sent no signal.
		return status, response
	}
	// The sender is usually a machine, so nobody reads the response. A lost exit would go unnoticed.
	refusal := response.Error
	if response.lostExit {
		refusal = fmt.Sprintf("id: expected a new one for each signal, found %s again, so nothing is sold",
			quoted(response.ID))
	}
	if refusal != "" {
		i.refusals.Do(func() { logging.Warn(i.log, "a pushed signal was refused", "error", refusal) })
	}
	if !response.otherBuy { // It must neither end the problem, nor hide the lost exit that follows it.
		i.noteSignal(refusal)
	}
	return status, response
}

// readSignal parses and queues the body of an authorized request.
func (i *Inbox) readSignal(w http.ResponseWriter, r *http.Request) (status int, _ Reply) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxExit))
	if errors.As(err, new(*http.MaxBytesError)) || len(body) > maxPushed && !i.isFlat(body) {
		return http.StatusRequestEntityTooLarge, Reply{Error: fmt.Sprintf("the body exceeds %d bytes", maxPushed)}
	}
	if err != nil {
		return http.StatusBadRequest, Reply{Error: "the body was not received within " + httpx.ReadTime.String()}
	}
	status, response := i.Push(body)
	if status == http.StatusBadRequest && isJSONRPC(body) {
		return http.StatusNotFound, Reply{
			Error: "this path takes webhooks. MCP is at /mcp in a cluster, and at /NAME/mcp on a host",
		}
	}
	return status, response
}

func (i *Inbox) isFlat(body []byte) bool {
	p, _ := parsePushed(body, i.Market) // It is zero if the body is invalid.
	return p.Want == core.Flat
}

func isJSONRPC(body []byte) bool {
	var message struct{ JSONRPC string }
	return json.Unmarshal(body, &message) == nil && message.JSONRPC != ""
}

// Push queues the proposal of an authenticated sender, and returns an HTTP status code. It does not
// call OnSignal: a model reads its own errors, and its success must not hide a webhook's lost exit.
func (i *Inbox) Push(body []byte) (status int, _ Reply) {
	p, err := parsePushed(body, i.Market)
	if err != nil {
		return http.StatusBadRequest, Reply{Error: err.Error(), otherBuy: errors.Is(err, errOtherBuy)}
	}
	if p.ID == "" {
		p.ID = rand.Text() // a proposal without an ID is always a new one
	}
	return i.take(p)
}

// take queues a proposal for the next tick, and reports what will happen. While the queue is full,
// only the first flat is accepted.
func (i *Inbox) take(p core.Proposal) (status int, _ Reply) {
	i.senderMu.Lock()
	defer i.senderMu.Unlock()
	i.mu.Lock()
	defer i.mu.Unlock()
	response := Reply{Tick: i.next.Tick, ID: p.ID, Warning: p.Ignored}
	leaves := i.fold().Want == core.Flat || len(i.waiting) >= core.MaxPushed
	switch {
	case i.fenced():
		return http.StatusServiceUnavailable, Reply{Error: fencedError}
	case slices.Contains(i.next.Seen, core.ProposalDigest(p.ID)) ||
		slices.ContainsFunc(i.waiting, func(a arrived) bool { return a.ID == p.ID }):
		response.Message = duplicateMessage
		response.lostExit = p.Want == core.Flat && i.next.Held && !leaves
		response.Duplicate = true
		return http.StatusAccepted, response
	case len(i.waiting) >= maxQueued && (leaves || p.Want != core.Flat):
		return http.StatusTooManyRequests, Reply{
			Error: fmt.Sprintf("too many proposals: at most %d between two ticks", maxQueued),
		}
	case p.Want == core.Keep && !i.hasRoomForKeep(&arrived{Proposal: p}):
		return http.StatusTooManyRequests, Reply{Error: "too many proposals with want keep wait for the next tick"}
	}
	i.waiting = append(i.waiting, arrived{p, time.Now()})
	if err := i.save(); err != nil {
		i.log.Error(err,
			"a proposal could not be saved: it applies at the next tick, but is lost if the daemon stops first",
			"id", p.ID)
	}
	if i.fenced() { // A slow disk has outlasted the Lease.
		return http.StatusServiceUnavailable, Reply{Error: fencedError}
	}
	if response.Warning != "" { // many senders, such as TradingView, show no response
		i.log.Info("a part of a pushed proposal is ignored", "id", p.ID, "warning", response.Warning)
	}
	select {
	case i.arrival <- struct{}{}:
	default:
	}
	response.Message = i.next.predict(&p, new(i.fold()))
	i.addDelay(&response)
	return http.StatusAccepted, response
}

const fencedError = "the signal is not confirmed, because this daemon is stopping or has lost its Lease. Send it again"

// fenced reports whether a signal could be lost if it were confirmed now. The caller holds senderMu.
func (i *Inbox) fenced() bool { return i.closed || i.Fence != nil && i.Fence() != nil }

// hasRoomForKeep reports whether one more keep may be queued. The caller holds mu.
func (i *Inbox) hasRoomForKeep(keep *arrived) bool {
	if keep.changesNothing() {
		return len(i.waiting) < maxIdleKeeps
	}
	return len(i.waiting) < maxKeeps
}
