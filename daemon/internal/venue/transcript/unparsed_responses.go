package transcript

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"net/http"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// UnreadFile is the name of the daemon's transcript in its state folder.
const UnreadFile = "unread-responses.json"

// The bounds of that file.
const (
	maxCalls     = 8
	maxRequests  = 8 // of a call, besides the market's description
	maxBodyBytes = 16 << 10
	// repeatAfter is how long the same problem is not written again.
	repeatAfter = time.Hour
)

// descriptions are the endpoints that describe the market. No call can be replayed without them.
var descriptions = []string{"AssetPairs", "Assets", "exchangeInfo"}

// unread writes the calls that gave no clear result. Transcript.mu guards it.
type unread struct {
	path        string
	report      func(error)
	description map[string]Request
	writtenAt   map[string]int64 // by problem
	queued      chan struct{}    // has an element for each write that has not ended
	done        chan struct{}    // closed when the latest write has ended
}

// NewUnread returns a Transcript that keeps only the last calls to which the exchange responded, but
// that gave no clear result. It writes them to UnreadFile in dir. No call waits for that.
// report gets the result of each write, which is nil if it succeeded.
func NewUnread(dir string, report func(error)) *Transcript {
	u := &unread{
		path:        filepath.Join(dir, UnreadFile),
		report:      report,
		description: map[string]Request{},
		writtenAt:   map[string]int64{},
		queued:      make(chan struct{}, maxCalls),
		done:        make(chan struct{}),
	}
	close(u.done)
	return &Transcript{unread: u}
}

// Flush waits for the writes of a Transcript from NewUnread, but no longer than timeout.
func (t *Transcript) Flush(timeout time.Duration) {
	t.mu.Lock()
	done := t.unread.done
	t.mu.Unlock()
	select {
	case <-done:
	case <-time.After(timeout):
	}
}

var digits = regexp.MustCompile(`\d+`)

// problem returns why a call gave no clear result, without the numbers that vary, or "".
func (c *Call) problem() string {
	why := c.Err
	if s := c.Status; s != nil && c.Order != nil {
		if s.Result == core.Ambiguous || s.Result == core.Pending && c.Order.Trigger == 0 {
			why = c.Method + ": " + s.Reason
		}
	}
	return digits.ReplaceAllString(why, "")
}

// outage reports whether the request got no response, or a server error.
func (r Request) outage() bool { return r.Status == 0 || r.Status >= http.StatusInternalServerError }

func (u *unread) add(m Market, c Call) {
	for _, r := range c.Requests {
		if r.Status == http.StatusOK && slices.Contains(descriptions, path.Base(r.Endpoint)) {
			u.description[r.Endpoint] = r
		}
	}
	problem := c.problem()
	if problem == "" || len(c.Requests) == 0 || slices.ContainsFunc(c.Requests, Request.outage) {
		return
	}
	maps.DeleteFunc(u.writtenAt, func(_ string, ms int64) bool { return c.MS-ms > repeatAfter.Milliseconds() })
	if _, repeated := u.writtenAt[problem]; repeated {
		return
	}
	select {
	case u.queued <- struct{}{}:
	default: // the disk hangs
		return
	}
	u.writtenAt[problem] = c.MS
	c.Requests = slices.Clone(c.Requests[max(len(c.Requests)-maxRequests, 0):])
	for _, endpoint := range slices.Sorted(maps.Keys(u.description)) {
		if !slices.ContainsFunc(c.Requests, func(r Request) bool { return r.Endpoint == endpoint }) {
			c.Requests = slices.Insert(c.Requests, 0, u.description[endpoint])
		}
	}
	previous := u.done
	done := make(chan struct{})
	u.done = done
	task.Go(func(p *task.PanicError) { u.report(p) }, func() {
		defer close(done)
		defer func() { <-u.queued }()
		<-previous
		u.report(appendCall(u.path, m, c))
	})
}

// appendCall adds a call to a file, in place of one with the same problem, or else of the oldest.
func appendCall(file string, m Market, c Call) error {
	var f File
	if text, err := os.ReadFile(file); err != nil || json.Unmarshal(text, &f) != nil || f.Market != m {
		f = File{Market: m}
	}
	c = redact([]Call{c})[0]
	for i := range c.Requests {
		if r := &c.Requests[i]; len(r.Body) > maxBodyBytes {
			r.Body = nil
			r.Err = "the body is too long to keep"
		}
	}
	f.Calls = slices.DeleteFunc(f.Calls, func(old Call) bool { return old.problem() == c.problem() })
	f.Calls = append(f.Calls[max(len(f.Calls)+1-maxCalls, 0):], c)
	return f.write(file)
}

// UnreadHandler serves the UnreadFile in dir. That has balances, so it is served only to this machine,
// which includes a port-forward.
func UnreadHandler(dir string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if from, err := netip.ParseAddrPort(r.RemoteAddr); err != nil || !from.Addr().IsLoopback() {
			http.Error(w, "expected a request from the daemon's own machine", http.StatusForbidden)
			return
		}
		text, err := os.ReadFile(filepath.Join(dir, UnreadFile))
		if errors.Is(err, fs.ErrNotExist) {
			text = []byte(`{"calls":[]}`)
		} else if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(text) // the client has gone
	})
}
