package report

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// RequireLocalHost rejects loopback requests whose Host names another machine. A browser sends them after
// DNS rebinding: a web page lets its own name point to 127.0.0.1, and then reads the local server's
// responses. That may be taud, by kubectl port-forward.
//
// Requests from other machines may use any name. They must be restricted at the network level.
func RequireLocalHost(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
		if local != nil && local.IP.IsLoopback() && !ownName(r.Host) {
			http.Error(w, "expected localhost or an IP address as the host of a request to this machine, "+
				"found another name", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// ownName reports whether a Host header has an IP address or a name that nobody can register.
func ownName(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.ToLower(strings.Trim(host, "[]"))
	_, err := netip.ParseAddr(host)
	return err == nil || !strings.Contains(host, ".") || strings.HasSuffix(host, ".localhost")
}
