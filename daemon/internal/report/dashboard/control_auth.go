package dashboard

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/halt"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// nonceHeader holds a value that the sender of a control request uses only once.
const nonceHeader = "Taud-Nonce"

// Token unlocks all dashboards of a process, and their controls. It is kept in memory, and written only
// to the user's terminal. A dashboard also accepts a token from command.Grant. With a nil Token,
// the dashboard is read-only, and anyone may read it.
type Token struct {
	secret   credential.Hidden[string]
	terminal io.Writer
	// nonces holds the digests of used nonces, to reject replays. Only authenticated requests add
	// to it.
	nonces sync.Map
}

// NewToken returns a random Token, which PrintLink writes to terminal, unless that is nil.
func NewToken(terminal io.Writer) *Token {
	return &Token{secret: credential.Hide(rand.Text()), terminal: terminal}
}

// PrintLink prints the link that unlocks the pages at addr, on which this process must be
// listening. The token is in the URL fragment, which a browser never sends. It prints in the
// background, because a write to a paused terminal blocks.
func (t *Token) PrintLink(addr net.Addr) {
	if t == nil || t.terminal == nil {
		return
	}
	if tcp, ok := addr.(*net.TCPAddr); ok && tcp.IP.IsUnspecified() {
		addr = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: tcp.Port}
	}
	task.Go(task.Crash, func() {
		fmt.Fprintf(t.terminal, "\n%s\n", Link("http://"+addr.String(), t.secret.Reveal()))
	})
}

// Link returns the lines that give the user the link to the dashboard at a URL, with a token.
func Link(url, token string) string {
	return "To watch, approve, pause or flatten in a browser, open this link. Keep it secret.\n" +
		"    " + url + "/#token=" + token + "\n"
}

// unlocks reports whether given is this token, or the one that is granted in any of stateDirs.
func (t *Token) unlocks(given string, stateDirs ...string) bool {
	granted := func(dir string) bool { return command.Granted(dir, given) }
	return given != "" && (equal(given, t.secret.Reveal()) || slices.ContainsFunc(stateDirs, granted))
}

// MayRead returns a report.Options.MayRead that accepts the token of a link, as the buttons do, and also
// readToken unless that is "". The token may be in the query, because an EventSource can't send a header.
// It returns nil if t is nil.
func (t *Token) MayRead(readToken string, stateDirs ...string) func(*http.Request) bool {
	if t == nil {
		return nil
	}
	return func(r *http.Request) bool {
		given := cmp.Or(bearer(r), r.URL.Query().Get("token"))
		return readToken != "" && equal(given, readToken) || t.unlocks(given, stateDirs...)
	}
}

// bearer returns the bearer token of a request, or "".
func bearer(r *http.Request) string {
	if given, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		return given
	}
	return ""
}

func equal(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// admit returns an error and its HTTP status unless r has the token, is same-origin, and has an
// unused nonce. The token is not a cookie, because a browser would also send a cookie to a
// strategy's port on this host.
func (t *Token) admit(r *http.Request, stateDir string) (int, error) {
	nonce := r.Header.Get(nonceHeader)
	switch {
	case t == nil:
		return http.StatusForbidden,
			errors.New("this page is read-only, because in a cluster Kubernetes decides who may act")
	case new(http.CrossOriginProtection).Check(r) != nil:
		return http.StatusForbidden, errors.New("expected a request from the page itself, found another origin")
	case !t.unlocks(bearer(r), stateDir):
		return http.StatusUnauthorized, errors.New("your link is missing or out of date")
	case nonce == "":
		return http.StatusBadRequest, errors.New("expected the header " + nonceHeader + ", found none")
	}
	if _, used := t.nonces.LoadOrStore(sha256.Sum256([]byte(nonce)), true); used {
		return http.StatusConflict, errors.New("this request repeats an earlier one")
	}
	return http.StatusOK, nil
}

// Control serves the buttons. It takes {"action":"approve","id":ID}, the same with deny, or the
// action pause or flatten alone, and returns a command.Response. A flatten skips a halted agent, unless
// it has "endsHalt":true. Register the handler for POST only.
func (p *Page) Control() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(command.AskTime + slowest))
		status, response := p.control(r)
		response.Text = localTimes(response.Text, time.Now().In(zoneOf(r)))
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(response)
	})
}

func (p *Page) control(r *http.Request) (status int, _ command.Response) {
	if status, err := p.Token.admit(r, p.StateDir); err != nil {
		return status, command.Response{Text: explain.Sentences("nothing was done", err.Error())}
	}
	request, err := parseControl(r.Body)
	if err != nil {
		return http.StatusBadRequest, command.Response{Text: explain.Sentences("nothing was done", err.Error())}
	}
	// A halted agent restarts to take a request, which cancels the contexts of its HTTP requests.
	response, err := p.ask(context.WithoutCancel(r.Context()), request)
	if err != nil {
		return http.StatusServiceUnavailable, command.Response{Text: err.Error()}
	}
	response.Text = plain(response.Text)
	return http.StatusOK, response
}

// ask queues a request, and waits for the response unless the agent can't give one.
func (p *Page) ask(ctx context.Context, request command.Request) (command.Response, error) {
	if deferred := halt.Defers(p.Status().Report); deferred != "" {
		_, err := command.SubmitBounded(p.StateDir, request)
		return command.Response{Text: deferred}, err
	}
	return command.Ask(ctx, p.StateDir, request, p.pressed)
}

// parseControl parses a button's request. It rejects resume, and also halt, which would turn the
// stops off.
func parseControl(body io.Reader) (command.Request, error) {
	var in struct {
		Action   string `json:"action"`
		ID       string `json:"id"`
		EndsHalt bool   `json:"endsHalt"`
	}
	d := json.NewDecoder(body)
	d.DisallowUnknownFields()
	if err := d.Decode(&in); err != nil {
		return command.Request{}, fmt.Errorf("expected an action as JSON: %w", err)
	}
	switch v := controlcmd.Name(in.Action); {
	case in.Action == "approve" && in.ID != "":
		return command.Request{Approve: in.ID, By: "dashboard"}, nil
	case in.Action == "deny" && in.ID != "":
		return command.Request{Deny: in.ID, By: "dashboard"}, nil
	case v == controlcmd.Flatten && in.ID == "" && !in.EndsHalt:
		return command.Request{Control: v, Argument: controlcmd.UnlessHalted}, nil
	case (v == controlcmd.Pause || v == controlcmd.Flatten) && in.ID == "":
		return command.Request{Control: v}, nil
	}
	return command.Request{}, fmt.Errorf("expected approve or deny with an id, or pause or flatten without one, "+
		"found %q with the id %q", in.Action, in.ID)
}
