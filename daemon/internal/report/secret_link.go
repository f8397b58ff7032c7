package report

import (
	"net/http"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// openPatterns are served without a token. The page at / is the same for every agent, and the buttons
// check their token themselves.
var openPatterns = []string{"GET /livez", "GET /readyz", "GET /metrics", "GET /{$}", "POST /control"}

// RequireLink serves mux, but responds with 401 to a request that mayRead refuses, because other users of
// a host can reach its ports. That includes any route that is added later, except for a subtree such as
// /eth/, whose agent does its own check. commandFlags are those that taud dashboard needs. If mayRead
// is nil, as in a pod, anyone may read.
func RequireLink(mux *http.ServeMux, mayRead func(*http.Request) bool, commandFlags string) http.Handler {
	if mayRead == nil {
		return mux
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, pattern := mux.Handler(r)
		open := pattern == "" || strings.HasSuffix(pattern, "/") || slices.Contains(openPatterns, pattern)
		if open || mayRead(r) {
			mux.ServeHTTP(w, r)
			return
		}
		w.Header().Set("WWW-Authenticate", "Bearer")
		// The page shows the last line.
		http.Error(w, "Send the token of the dashboard's secret link as a bearer token. This command prints one:\n"+
			"taud dashboard"+commandFlags, http.StatusUnauthorized)
	})
}

// withoutHaltMessage keeps only the reason code of a halt, because its message can name the stop price.
func withoutHaltMessage(n status.NotReady) status.NotReady {
	if n.Code == status.Halted {
		n.Detail, _, _ = strings.Cut(n.Detail, ":")
	}
	return n
}
