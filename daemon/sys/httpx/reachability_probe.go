package httpx

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

// reachTimeout bounds the request of Reach.
const reachTimeout = 10 * time.Second

// Reach sends one OPTIONS request, which changes nothing at a server, and returns the status of
// the response. The error quotes neither the URL nor the server.
func Reach(ctx context.Context, url string) (status int, _ error) {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodOptions, url, nil)
	if err != nil {
		return 0, errors.New("expected a URL, found another text")
	}
	transport := NewTransport()
	defer transport.CloseIdleConnections()
	response, err := transport.RoundTrip(request)
	if err != nil {
		return 0, fmt.Errorf("the server could not be reached (%w)", Cause(err))
	}
	_ = response.Body.Close() // Nothing was read.
	return response.StatusCode, nil
}

// NewConnectProbe returns a function that opens a TCP connection to the server of a URL, and closes it
// without sending anything. If a proxy serves the URL, only the proxy is tried. The error quotes
// neither the URL nor the server.
func NewConnectProbe(url string) func(context.Context) error {
	dial, proxyFor := route()
	return func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return errors.New("expected a URL, found another text")
		}
		proxy, _ := proxyFor(request) // The real request reports a malformed setting.
		to := cmp.Or(proxy, request.URL)
		connection, err := dial(ctx, "tcp", net.JoinHostPort(to.Hostname(), cmp.Or(to.Port(), defaultPorts[to.Scheme])))
		if err != nil {
			return fmt.Errorf("the server could not be reached (%w)", Cause(err))
		}
		_ = connection.Close() // Nothing was sent.
		return nil
	}
}

var defaultPorts = map[string]string{"http": "80", "https": "443", "socks5": "1080", "socks5h": "1080"}
