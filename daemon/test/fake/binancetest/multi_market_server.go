package binancetest

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/url"
	"slices"
)

// Market returns a server for another coin of the account, under the same key or another. They share
// the map of balances and the rate limits.
func (s *Server) Market(base, key string) *Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	first := s.state.first
	other := New(key, first.Secret, first.Now)
	other.mu = s.mu
	other.state.Base = base
	other.state.Quote = first.Quote
	other.state.Balances = first.Balances
	other.state.first = first
	first.symbols = append(first.symbols, &other.state)
	return other
}

// Exchange serves the symbols and keys of several servers at one address.
type Exchange []*Server

// ServeHTTP passes a request to the first server that has the key and the symbol that it names. If
// there is none, the first server responds.
func (e Exchange) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a truncated body fails its signature
	r.Body = io.NopCloser(bytes.NewReader(body))
	form, _ := url.ParseQuery(cmp.Or(string(body), r.URL.RawQuery))
	i := slices.IndexFunc(e, func(s *Server) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return slices.Contains([]string{"", s.state.Key}, r.Header.Get("X-Mbx-Apikey")) &&
			slices.Contains([]string{"", s.state.Base + s.state.Quote}, form.Get("symbol"))
	})
	e[max(i, 0)].ServeHTTP(w, r)
}
