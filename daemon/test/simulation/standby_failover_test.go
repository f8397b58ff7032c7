package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// keyring is an exchange with more API keys, each of which leads to an account.
type keyring struct {
	exchange
	accounts map[string]exchange
}

func (k keyring) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	account := k.exchange
	for _, header := range []string{"API-Key", "X-Mbx-Apikey"} {
		if other := k.accounts[r.Header.Get(header)]; other != nil {
			account = other
			r.Header.Set(header, apiKey)
		}
	}
	account.ServeHTTP(rw, r)
}

// startStandby runs a second daemon on an empty volume, with some files of its Secrets replaced, and
// with its configuration edited. stop ends it, and returns the reason if it has exited with a halt.
// The invariants do not see its records.
func (w *world) startStandby(secrets map[string]string, edits ...func(*config.Config)) (stop func() fault.HaltReason) {
	disconnect := w.connectOutsider()
	home := filepath.Join(w.dir, "standby")
	w.writeSecrets(home, otherStoreHost)
	for name, value := range secrets {
		check(os.WriteFile(filepath.Join(home, "secrets", name), []byte(value), 0o600))
	}
	p := &process{world: w, config: w.configure(home), life: context.Background()}
	for _, edit := range edits {
		edit(p.config)
	}
	options := p.options()
	options.Host.Log = io.Discard
	options.Host.WrapLedger = func(l loop.Ledger) loop.Ledger { return counted{l, new(fleet)} }
	if w.has("cluster") {
		options.Lease = func(func(string) string) (lease.API, string, error) { return api{p}, "standby", nil }
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	halt := &loop.HaltError{}
	go func() {
		defer close(done)
		if err := agent.Run(ctx, options); err != nil && !errors.As(err, &halt) {
			w.t.Errorf("the second daemon: %v", err)
		}
	}()
	return func() fault.HaltReason {
		defer disconnect()
		cancel()
		w.wait(done)
		if _, err := replay.Ledger(p.config.Paths.LedgerDir, nil); errors.As(err, new(*replay.DivergedError)) {
			w.t.Errorf("the second daemon's ledger: %v", err)
		}
		return halt.Reason
	}
}

// sides lists the orders of the agent's account.
func (w *world) sides() string { return sidesOf(w.exchange) }

func sidesOf(account exchange) string {
	var all []string
	for _, o := range account.books().orders {
		all = append(all, string(o.side))
	}
	return strings.Join(all, " ")
}

// reported describes the report on the Lease, unless it is older than 30 s.
func (w *world) reported() string {
	var r v1alpha1.Report
	check(json.Unmarshal([]byte(w.cluster.lease.Annotations[v1alpha1.AnnotationReport]), &r))
	text := strings.TrimSpace(r.PodUID + " " + string(r.Phase) + " " + r.Reason)
	if r.HasBlock(string(reason.OrderUnrecorded)) {
		text += ", paused"
	}
	switch {
	case time.Since(time.UnixMilli(r.UnixMilli)) > 30*time.Second:
		return "stale"
	case r.Retrying:
		return text + ", retrying"
	case r.Position.Quantity == "0":
		return text + ", flat"
	}
	return text
}

const (
	rotatedKey = "ROTATEDrotatedROTATEDkey"
	foreignKey = "FOREIGNforeignFOREIGNkey"
)

// addKeys adds rotatedKey and foreignKey, and returns the account of the latter.
func (w *world) addKeys() exchange {
	foreign := newExchange(w)
	w.exchange = keyring{w.exchange, map[string]exchange{rotatedKey: w.exchange, foreignKey: foreign}}
	return foreign
}

// TestRestoreNeedsTheLedgersAccountLong checks that a restore on another account halts, and that a
// rotated key takes over. It runs on a host. Two restarts put snapshots after the buy.
func TestRestoreNeedsTheLedgersAccountLong(t *testing.T) {
	tier.Long(t)
	type outcome struct {
		Original, Second fault.HaltReason
		Orders           string
	}
	for _, c := range []struct {
		venue, events, key string
		want               outcome
	}{
		{"kraken", "hold", foreignKey, outcome{"", fault.HaltAnotherAccount, "buy"}},
		{"binance", "hold", foreignKey, outcome{"", fault.HaltAnotherAccount, "buy"}},
		{"binance", "want=flat wait=2s", foreignKey, outcome{"", fault.HaltAnotherAccount, ""}},
		{"kraken stop", "hold", foreignKey, outcome{"", fault.HaltAnotherAccount, "buy sell"}},
		{"kraken stop", "hold", rotatedKey, outcome{fault.HaltSuperseded, "", "buy sell"}},
		{"kraken", "hold", rotatedKey, outcome{fault.HaltSuperseded, "", "buy"}},
		{"binance", "hold", rotatedKey, outcome{fault.HaltSuperseded, "", "buy"}},
	} {
		var got outcome
		script := strings.Replace(c.venue+" ", " ", " 5s ", 1) + "archive foreign: " + c.events
		runWith(t, must(parse(script)), nil, func(w *world) {
			for range 2 {
				w.stop()
				w.pass(8 * time.Second)
			}
			w.finished = true
			foreign := w.addKeys()
			stop := w.startStandby(map[string]string{"exchange/api-key": c.key})
			w.sleep(15 * time.Second)
			got.Second = stop()
			got.Orders = w.sides()
			if orders := sidesOf(foreign); orders != "" {
				t.Errorf("%s: expected no order on the other account, found %s", script, orders)
			}
			for _, halt := range w.halts {
				got.Original = halt.Reason
			}
		})
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s, %s, %s (-want +got):\n%s", c.venue, c.events, c.key, diff)
		}
	}
}

// TestStandbyAndOriginalShareALeaseLong checks that a standby pod repeats no order, and gives way
// if it can't take over. It starts a standby while the original holds a position and still leads.
// The original then loses the API server for two minutes.
func TestStandbyAndOriginalShareALeaseLong(t *testing.T) {
	tier.Long(t)
	// During and After are the reports at the end of the partition, and 40 s later.
	type outcome struct{ During, After, Orders string }
	sold := outcome{"standby Running, flat", "standby Running, flat", "buy sell"}
	for name, c := range map[string]struct {
		secrets     map[string]string
		atPartition func(*world)
		want        outcome
	}{
		"a move":                             {want: outcome{"standby Running", "standby Running", "buy"}},
		"a sale after the standby's restore": {want: sold, atPartition: func(w *world) { w.want = core.Flat }},
		"an unarchived sale": {want: sold, atPartition: func(w *world) {
			w.until[storeDown] = w.until[noAPI]
			w.want = core.Flat
		}},
		"a flatten":       {want: sold, atPartition: func(w *world) { w.operate("flatten") }},
		"the kill switch": {want: sold, atPartition: func(w *world) { w.cluster.setSwitch("Flatten") }},
		"another account": {
			secrets: map[string]string{"exchange/api-key": foreignKey},
			want:    outcome{"standby Halted AnotherAccount", "pod Running", "buy"},
		},
		"no venue": {
			secrets: map[string]string{"exchange/api-key": "REVOKEDrevokedREVOKEDkey"},
			want:    outcome{"standby Halted VenueUnreachable, retrying", "pod Running", "buy"},
		},
		"another ledger-key": {
			secrets: map[string]string{"archive/ledger-key": "0b5c97a2e41f68d3c70a9e25b8146fd3"},
			want:    outcome{"standby Halted ArchiveUnusable", "pod Running", "buy"},
		},
		"no room for the boot record": {
			atPartition: func(w *world) { w.otherStoreFull = true },
			want:        outcome{"standby Halted ArchiveUnusable, retrying", "pod Running", "buy"},
		},
		"a store that hangs": {
			secrets:     map[string]string{"archive/url": "https://" + storeHost + "/" + archivetest.Bucket + "/prod"},
			atPartition: func(w *world) { w.until[storeHangs] = time.Now().Add(time.Hour) },
			want:        outcome{"standby Halted ArchiveUnusable, retrying", "pod Running", "buy"},
		},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			var got outcome
			runWith(t, must(parse(venue+" 5s cluster archive foreign: hold wait=15s")), nil, func(w *world) {
				w.finished = true
				w.addKeys()
				defer w.startStandby(c.secrets)()
				for range 70 { // The original archives and reports another head.
					w.sleep(time.Second)
					if r := w.reported(); r != "pod Running" {
						t.Errorf("%s, %s: expected the original's report while it leads, found %s", name, venue, r)
						break
					}
				}
				w.until[noAPI] = time.Now().Add(2 * time.Minute)
				if c.atPartition != nil {
					c.atPartition(w)
				}
				w.sleep(2*time.Minute - time.Second)
				got.During = w.reported()
				w.sleep(40 * time.Second)
				got.After = w.reported()
				got.Orders = w.sides()
			})
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("%s, %s (-want +got):\n%s", name, venue, diff)
			}
		}
	}
}

// TestOriginalContinuesAfterAStandbyThatNeverReportedLong has the counterexamples of the fencing model.
func TestOriginalContinuesAfterAStandbyThatNeverReportedLong(t *testing.T) {
	tier.Long(t)
	type outcome struct{ Report, Orders string }
	for _, c := range []struct {
		venue     string
		signal    core.Want
		storeDown time.Duration // for the original
		want      outcome
	}{
		{"kraken", core.Long, 0, outcome{"pod Running", "buy"}},
		{"binance", core.Flat, 0, outcome{"pod Running, flat", "buy sell"}},
		{"kraken", core.Flat, time.Hour, outcome{"pod Running, flat", "buy sell"}},
		{"binance", core.Flat, 3 * time.Minute, outcome{"pod Running, flat", "buy sell"}},
	} {
		var got outcome
		runWith(t, must(parse(c.venue+" 5s cluster archive foreign: hold wait=15s")), nil, func(w *world) {
			w.finished = true
			w.until[noAPI] = time.Now().Add(2 * time.Minute)
			w.until[storeDown] = time.Now().Add(c.storeDown)
			w.cluster.reportsLost = true
			stop := w.startStandby(nil)
			w.sleep(time.Minute)
			w.want = c.signal
			w.sleep(50 * time.Second)
			stop()
			httpx.Dial = w.process.dial
			w.cluster.reportsLost = false
			w.sleep(2 * time.Minute)
			got = outcome{w.reported(), w.sides()}
		})
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", c, diff)
		}
	}
}

func TestRemovedArchiveSkipsNoCheckOfTheAccountLong(t *testing.T) {
	tier.Long(t)
	var got []fault.HaltReason
	runWith(t, must(parse("kraken 5s archive foreign: hold")), nil, func(w *world) {
		w.finished = true
		w.addKeys()
		withoutArchive := func(c *config.Config) { c.Ledger.Archive = "" }
		for _, edit := range []func(*config.Config){func(*config.Config) {}, withoutArchive} {
			stop := w.startStandby(map[string]string{"exchange/api-key": foreignKey}, edit)
			w.sleep(30 * time.Second)
			got = append(got, stop())
		}
	})
	if diff := cmp.Diff([]fault.HaltReason{fault.HaltAnotherAccount, fault.HaltAnotherAccount}, got); diff != "" {
		t.Errorf("halts with and without the archive (-want +got):\n%s", diff)
	}
}

// TestOnlyTheUserTakesBackAMovedAgentLong lets a daemon with another Lease continue the archive.
func TestOnlyTheUserTakesBackAMovedAgentLong(t *testing.T) {
	tier.Long(t)
	var got []string
	runWith(t, must(parse("kraken 5s cluster archive foreign: hold wait=15s")), nil, func(w *world) {
		w.finished = true
		w.until[noAPI] = time.Now().Add(time.Hour)
		run := func(emptyVolume bool) {
			if emptyVolume {
				check(os.RemoveAll(filepath.Join(w.dir, "standby")))
			}
			defer w.startStandby(nil)()
			w.sleep(time.Minute)
			got = append(got, w.reported())
		}
		here := w.cluster
		w.cluster = newCluster()
		w.cluster.lease.UID = "elsewhere"
		run(true)
		w.cluster = here
		run(true)
		run(false)
		run(true)
	})
	want := []string{"standby Running", "standby Halted Superseded", "standby Halted Superseded", "standby Running"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("elsewhere, here, after a restart, and on a new volume (-want +got):\n%s", diff)
	}
}

// TestNamesakeNeedsAClearanceOfItsCurrentKeyLong gives a new agent the ledger's key, after the operator
// has cleared another one.
func TestNamesakeNeedsAClearanceOfItsCurrentKeyLong(t *testing.T) {
	tier.Long(t)
	var got []bool
	runWith(t, must(parse("kraken 5s cluster archive foreign: hold wait=15s")), nil, func(w *world) {
		w.finished = true
		w.until[noAPI] = time.Now().Add(time.Hour)
		w.cluster = newCluster()
		w.cluster.lease.UID = "namesake"
		w.cluster.lease.Labels = map[string]string{v1alpha1.LabelAccount: "account"}
		w.setCommands(v1alpha1.Commands{ClearedLease: v1alpha1.Clearance("namesake", "its first key")})
		defer w.startStandby(nil)()
		for range 2 {
			w.sleep(time.Minute)
			l := w.cluster.lease
			got = append(got, l.Spec.HolderIdentity != nil)
			digest := l.Annotations[v1alpha1.AnnotationKeyDigest]
			w.setCommands(v1alpha1.Commands{ClearedLease: v1alpha1.Clearance(l.UID, digest)})
		}
	})
	if diff := cmp.Diff([]bool{false, true}, got); diff != "" {
		t.Errorf("whether it leads, before and after the clearance (-want +got):\n%s", diff)
	}
}

// TestStandbyTakesOverAfterTheLeaseWasRecreatedLong lets the original archive records that it never reports.
func TestStandbyTakesOverAfterTheLeaseWasRecreatedLong(t *testing.T) {
	tier.Long(t)
	var got string
	runWith(t, must(parse("kraken 5s cluster archive foreign: hold wait=15s")), nil, func(w *world) {
		w.finished = true
		recreated := w.cluster.lease.DeepCopy()
		recreated.UID = "recreated"
		w.storeLease(recreated)
		w.cluster.reportsLost = true
		w.sleep(2 * time.Minute)
		w.until[noAPI] = time.Now().Add(time.Hour)
		w.cluster.reportsLost = false
		defer w.startStandby(nil)()
		w.sleep(time.Minute)
		got = w.reported()
	})
	if got != "standby Running" {
		t.Errorf("expected the standby to run, found %s", got)
	}
}
