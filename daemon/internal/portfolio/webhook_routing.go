package portfolio

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// This file holds the rule for which agent gets a pushed proposal. Agents may share a token, so a
// wrong guess would trade another market.
//
//  1. The path /NAME is that agent's.
//  2. An agent whose inbox began alone in its process also has the path without a name. It keeps that
//     when markets are added, and none of those inherits it.
//  3. Any other request is denied. It is logged too, because many senders show no response.
//
// The MCP endpoint is /mcp below each of an agent's paths, but never /inbox/mcp. By rule 1, an agent
// named mcp keeps /mcp for its webhooks, so a model that calls there trades no market at all.

func (p *plan) mountInboxes(l *httpx.Listener, log logr.Logger) http.Handler {
	mux := http.NewServeMux()
	root := p.rootInbox()
	for _, m := range p.members {
		if hasInbox(m) {
			m.Inbox = &httpx.Mount{Listener: l, Path: pathOf(m)}
			m.InboxAtRoot = m == root
			mux.Handle(m.Inbox.Path, m.Inbox)
			mux.Handle(m.Inbox.Path+"/", m.Inbox)
		}
	}
	const expected = "expected the path /NAME, /NAME/TOKEN or /NAME/mcp, with the name of an agent that has an inbox"
	warning := rate.Sometimes{Interval: time.Minute}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if root != nil && !namesAgent(r) {
			root.Inbox.AtRoot().ServeHTTP(w, r)
			return
		}
		warning.Do(func() { logging.Warn(log, "a pushed proposal reached no agent: "+expected) })
		http.Error(w, expected, http.StatusNotFound)
	})
	return withoutPublishedMCP(mux)
}

// withoutPublishedMCP refuses /inbox/mcp, even for an agent named inbox. A proxy that publishes /inbox/
// for webhooks must not publish the position too.
func withoutPublishedMCP(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if rest, published := strings.CutPrefix(r.URL.Path, "/inbox"); published && strategy.IsMCPPath(rest) {
			http.Error(w, "MCP is never served below /inbox/. Use /mcp, or /NAME/mcp with another name",
				http.StatusNotFound)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func hasInbox(m *agent.Member) bool { return m.Config.Strategy.Inbox != nil }

// rootInbox returns the agent that gets proposals sent without a name (rule 2), or nil. If two
// qualify, as after merging their files, it returns nil, and both warn that their inbox has moved.
func (p *plan) rootInbox() *agent.Member {
	owners := slices.DeleteFunc(slices.Clone(p.members), func(m *agent.Member) bool {
		last := state.Of(m.Config).Daemon
		beginsWithOthers := last.InboxListen == "" && len(p.members) > 1
		return !hasInbox(m) || last.InboxPath != "" || beginsWithOthers
	})
	if len(owners) != 1 {
		return nil
	}
	return owners[0]
}

// namesAgent reports whether a request's path has more than the prefix /inbox and the token, and
// is not /mcp.
func namesAgent(r *http.Request) bool {
	rest := strings.Trim(strings.TrimPrefix(r.URL.Path+"/", "/inbox/"), "/")
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	// Without a Bearer header, the inbox treats the whole path as the token, so a path with a name
	// fails authentication anyway.
	return strings.EqualFold(scheme, "Bearer") && rest != "" && rest != token && !strategy.IsMCPPath(r.URL.Path)
}
