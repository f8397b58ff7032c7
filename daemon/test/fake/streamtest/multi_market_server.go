package streamtest

import (
	"net/http"
	"slices"
	"strings"

	"github.com/coder/websocket"
)

// Exchange serves several markets of one exchange at one address. Their handshakes are neither
// counted nor refused, because a handshake names no market.
type Exchange []*Server

// ServeHTTP passes a request to the server whose coin is in its URL, and a stream to the one whose coin
// is in its first message. If there is none, the first server responds.
func (e Exchange) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !IsHandshake(r) {
		e.namedIn(r.URL.String()).ServeHTTP(w, r)
		return
	}
	conn, err := websocket.Accept(w, r, nil)
	if err != nil {
		return // Accept has responded
	}
	_, request, _ := conn.Read(r.Context()) // after a failure, the server's own read fails too
	e.namedIn(string(request)).serve(r.Context(), conn, request)
}

func (e Exchange) namedIn(text string) *Server {
	text = strings.NewReplacer("/", "", "-", "").Replace(strings.ToUpper(text))
	i := slices.IndexFunc(e, func(s *Server) bool { return strings.Contains(text, s.base+s.quote) })
	return e[max(i, 0)]
}
