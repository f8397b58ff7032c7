package krakentest

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Exchange serves the pairs and keys of several servers at one address.
type Exchange []*Server

// ServeHTTP passes a request to the first server that has the key, the pair and the asset that it
// names. If there is none, the first server rejects it.
func (e Exchange) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a truncated body fails its signature
	r.Body = io.NopCloser(bytes.NewReader(body))
	form, _ := url.ParseQuery(cmp.Or(string(body), r.URL.RawQuery))
	asset, _, _ := strings.Cut(form.Get("asset"), ",")
	i := slices.IndexFunc(e, func(s *Server) bool {
		amendsElsewhere := strings.HasSuffix(r.URL.Path, "/AmendOrder") && !s.hasOrder(form.Get("cl_ord_id"))
		return !amendsElsewhere && slices.Contains([]string{"", s.options.Key}, r.Header.Get("API-Key")) &&
			slices.Contains([]string{"", s.options.Pair, s.alternateName()}, form.Get("pair")) &&
			slices.Contains([]string{"", shortName(s.options.Base)}, shortName(asset))
	})
	e[max(i, 0)].ServeHTTP(w, r)
}

// hasOrder reports whether the order with that client order ID is in the server's pair, or in none.
func (s *Server) hasOrder(id string) bool {
	return !slices.ContainsFunc(s.Orders(), func(o Order) bool { return o.ClientID == id && o.Pair != s.options.Pair })
}

// join adds a new server to an account.
func (s *Server) join(a *account) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, other := range a.servers {
		if other.options.Key == s.options.Key {
			s.key = other.key
		}
	}
	s.account = a
	a.servers = append(a.servers, s)
}

// trades reports whether one of the account's servers has that pair, with that base asset.
func (a *account) trades(pair, base string) bool {
	return slices.ContainsFunc(a.servers, func(s *Server) bool {
		return s.options.Pair == pair && s.options.Base == base
	})
}
