package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// ErrNotRunning is the error for an agent without a daemon.
var ErrNotRunning = errors.New("no daemon is running")

// AskStatus returns the /statusz response of an agent's daemon, and never that of another. A daemon
// on a host has recorded its address. In a pod it is podAddress.
func AskStatus(ctx context.Context, of *state.Agent, podAddress string) ([]byte, error) {
	addr := of.Daemon.Listen
	path := "/" + of.Name + "/statusz"
	switch {
	case state.InPod():
		addr = podAddress
		path = "/statusz"
	case !of.Running():
		return nil, ErrNotRunning
	case addr == "":
		return nil, fmt.Errorf("its daemon is starting, or has no address that this user can read in %s", of.Dir)
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, LocalURL(addr)+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set(httpx.AgentHeader, of.Daemon.ID)
	request.Header.Set("Authorization", "Bearer "+of.Daemon.ReadToken)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("its daemon does not respond: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusUnauthorized {
		return nil, fmt.Errorf("its daemon refuses the token that is recorded in %s; "+
			"check that the daemon can write there, and restart it", of.Dir)
	}
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("another agent or program has its address %s, and responded with %s",
			addr, response.Status)
	}
	return io.ReadAll(io.LimitReader(response.Body, 1<<20))
}

// LocalURL returns the URL at which this machine reaches one of its listen addresses.
func LocalURL(addr string) string {
	host, port, _ := net.SplitHostPort(addr) // a malformed address gives a URL that fails
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "localhost"
	}
	return "http://" + net.JoinHostPort(host, port)
}
