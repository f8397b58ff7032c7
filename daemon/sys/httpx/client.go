package httpx

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"syscall"
	"time"
)

const (
	maxRedirects   = 3
	maxHeaderBytes = 64 << 10
)

// DialFunc opens a connection, as [net.Dialer.DialContext] does.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dial replaces the network for each client that is created from now on, unless it is nil. Only a
// simulation sets it: like the root certificates, the network belongs to the whole process.
var Dial DialFunc

// route returns how a new client reaches its servers. The proxy of the environment is a part of the
// real network, so a simulated network has none.
func route() (dial DialFunc, proxy func(*http.Request) (*url.URL, error)) {
	if Dial != nil {
		return Dial, http.ProxyURL(nil)
	}
	return (&net.Dialer{Timeout: connectTimeout}).DialContext, http.ProxyFromEnvironment
}

// NewClient returns an HTTP client with its own connection pool, so that a hanging server cannot
// starve another. It follows a redirect only on the same host and never from TLS to plain HTTP,
// because another host would see the URL's and the header's credentials.
func NewClient() *http.Client {
	return &http.Client{CheckRedirect: checkRedirect, Transport: NewTransport()}
}

// NewTransport returns a transport that tries a new connection after each timeout. It speaks only
// HTTP/1.1, where a request that is given up closes its connection, and keeps one idle connection.
// HTTP/2 would send every request into a connection that has gone silent, until TCP gives up.
func NewTransport() *Transport {
	http1 := new(http.Protocols)
	http1.SetHTTP1(true)
	dial, proxy := route()
	settings := &http.Transport{
		Proxy:                  proxy,
		DialContext:            dial,
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12},
		TLSHandshakeTimeout:    HandshakeTimeout,
		MaxResponseHeaderBytes: maxHeaderBytes,
		MaxIdleConns:           1,
		IdleConnTimeout:        2 * time.Minute,
		Protocols:              http1,
	}
	return &Transport{Settings: settings, active: settings}
}

// CountryNotServed explains the status 451.
const CountryNotServed = "the exchange does not serve the country of this IP address (see taud init --venue)"

// ErrCertificate is the Cause of a failed verification of a server's certificate.
var ErrCertificate = errors.New("the host's certificate is not trusted; a private CA belongs in the chart's " +
	"agentCA, or without Kubernetes in " + EnvCADir)

// RedirectError is why a client does not follow a redirect.
type RedirectError string

// Error returns the reason after the word "redirect".
func (e RedirectError) Error() string { return "redirect: " + string(e) }

func checkRedirect(next *http.Request, via []*http.Request) error {
	first := via[0].URL
	switch {
	case len(via) > maxRedirects:
		return RedirectError(fmt.Sprintf("expected at most %d, found more", maxRedirects))
	case next.URL.Host != first.Host:
		// The error omits the host's name, which may contain part of a credential.
		return RedirectError("expected the same host, found another one")
	case first.Scheme == "https" && next.URL.Scheme != "https":
		return RedirectError("expected https, found another scheme")
	}
	return nil
}

// ErrNoResponse stands for an error of unknown kind, whose own text is not safe to show.
var ErrNoResponse = errors.New("the server or a proxy gave no valid response")

// Cause reduces an HTTP client's error to one that is safe to show. It copies only known parts,
// because the error's own text contains the URL and may quote the server. A timeout or cancellation
// becomes context.DeadlineExceeded, and a denied redirect is a RedirectError.
func Cause(err error) error {
	var (
		inner  *url.Error
		number syscall.Errno
	)
	if errors.As(err, &inner) {
		err = inner.Err
	}
	switch {
	case errors.As(err, new(RedirectError)):
		return err
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return context.DeadlineExceeded
	case errors.As(err, new(*net.DNSError)):
		return errors.New("the host's name is not resolved")
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return ErrCertificate
	case errors.As(err, &number):
		return number
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("the response was truncated")
	case isTimeout(err):
		return context.DeadlineExceeded
	}
	return ErrNoResponse
}

func isTimeout(err error) bool {
	var timeout interface{ Timeout() bool }
	return errors.As(err, &timeout) && timeout.Timeout()
}
