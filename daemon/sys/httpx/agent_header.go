package httpx

import "net/http"

// AgentHeader names the agent that a request is meant for. An address may have passed to another
// agent since the client looked it up. The header is optional, and is no credential.
const AgentHeader = "Taud-Agent"

// OnlyFor returns a handler that responds with 421 to a request for another agent than id.
func OnlyFor(id string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if meant := r.Header.Get(AgentHeader); meant != "" && meant != id {
			http.Error(w, "another agent has this address", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}
