package loop_test

import (
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/agent"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/report"
)

func init() {
	loop.NewReporting = func(t testing.TB, l lease.Leadership, led *ledger.Ledger, recovered *core.State, serve bool) loop.Reporting {
		server, err := report.Listen(report.Options{Listen: "127.0.0.1:0", Interval: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		if serve {
			go server.Serve(t.Context())
		}
		r := report.NewReporter(server, l, led, recovered, logr.Discard())
		return loop.Reporting{
			Tick: r.Tick, Publish: r.Publish, Report: r.Report, Attest: agent.Attest, Metrics: server.Metrics(), Addr: server.Addr().String(),
		}
	}
}
