package state

import (
	"slices"
	"strconv"
	"strings"
)

// The first agent of a host gets these ports, the second one those that are portStep higher, and so
// on.
const (
	dashboardPort = 8080
	inboxPort     = 8081
	portStep      = 10
	portCount     = 100
	loopback      = "127.0.0.1:"
)

// Addresses returns the addresses that the agent's dashboard and inbox should try, in order. First
// comes the address of its last run, and then those that no other agent under root has used. So
// bookmarks and webhooks keep working, in whatever order the agents start. All are on loopback.
func (a *Agent) Addresses(root string) (dashboard, inbox []string) {
	all, _ := List(root) // The ports of an agent whose record can't be read count as free.
	var reserved []string
	for _, other := range all {
		reserved = append(reserved, other.Daemon.Listen, other.Daemon.InboxListen)
	}
	return candidates(a.Daemon.Listen, dashboardPort, reserved), candidates(a.Daemon.InboxListen, inboxPort, reserved)
}

func candidates(last string, firstPort int, reserved []string) (all []string) {
	if strings.HasPrefix(last, loopback) {
		all = append(all, last)
	}
	for i := range portCount {
		if address := loopback + strconv.Itoa(firstPort+i*portStep); !slices.Contains(reserved, address) {
			all = append(all, address)
		}
	}
	return append(all, loopback+"0")
}
