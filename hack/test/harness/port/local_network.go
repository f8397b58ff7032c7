package port

import (
	"context"
	"net"
	"syscall"
)

// DialLocal is an httpx.Dial that reaches only this machine. Set it in the TestMain of a package whose
// manifests name real exchanges, so that its tests reach neither those nor the user's proxy.
func DialLocal(ctx context.Context, network, address string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(address) // The dialer reports a malformed address.
	switch ip := net.ParseIP(host); {
	case host == "", host == "localhost", ip.IsLoopback(), ip.IsUnspecified():
		return new(net.Dialer).DialContext(ctx, network, address)
	case ip != nil:
		return nil, syscall.ENETUNREACH
	}
	return nil, &net.DNSError{Name: host, Err: "tests have no network", IsNotFound: true}
}
