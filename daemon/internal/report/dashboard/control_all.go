package dashboard

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// maxControl is the most bytes that a request to all agents may have.
const maxControl = 1024

// memberResponse is one agent's response to a button of the overview.
type memberResponse struct {
	command.Response
	// URL is as in agentRow. Locked is set if the agent has refused the token.
	URL    string `json:"url"`
	Locked bool   `json:"locked"`
}

// controlAll gives a request of [Page.Control] to all agents at once, and writes each response as a
// line of JSON when it arrives. A browser could ask only six agents at a time, so the seventh would
// not begin to sell until another had finished. Each agent checks the token itself.
func (a *portfolio) controlAll(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxControl))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	stream := http.NewResponseController(w)
	_ = stream.SetWriteDeadline(time.Now().Add(command.AskTime + slowest))
	w.Header().Set("Content-Type", "application/jsonl")
	var writing sync.Mutex
	var panicked atomic.Pointer[task.PanicError]
	asking := task.Group{OnPanic: panicked.Store}
	for _, m := range a.members {
		own := r.Clone(r.Context())
		own.Body = io.NopCloser(bytes.NewReader(body))
		if nonce := r.Header.Get(nonceHeader); nonce != "" { // The agents share one list of used nonces.
			own.Header.Set(nonceHeader, nonce+m.Path)
		}
		asking.Go(func() {
			response := m.respond(own)
			writing.Lock()
			defer writing.Unlock()
			_ = json.NewEncoder(w).Encode(response) // the client may be gone
			_ = stream.Flush()
		})
	}
	asking.Wait()
	if p := panicked.Load(); p != nil {
		panic(p) // The server logs a handler's panic, and the agents keep running.
	}
}

func (m Member) respond(r *http.Request) memberResponse {
	out := memberResponse{URL: "." + m.Path + "/"}
	p := m.Page()
	if p == nil {
		out.Text = "Nothing was done, because the agent is still starting. Try again."
		return out
	}
	status, response := p.control(r)
	out.Response = response
	out.Text = localTimes(out.Text, time.Now().In(zoneOf(r)))
	out.Locked = status == http.StatusUnauthorized
	return out
}
