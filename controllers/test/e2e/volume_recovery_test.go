//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// These tests take an agent's volume away, or put an older copy back, after the agent has lost money and
// bought again. Each then follows the advice of the status. No loss may be forgotten, no order may be
// repeated, and the stop must stay at the exchange.

// survivor is the agent eth, under a RiskPolicy in a namespace of its own.
type survivor struct {
	*desk
	*market
	store archivetest.Store
	// snapshot is a copy of the ledgers from before the loss.
	snapshot string
	// before is the status after the loss, and orders are those at the exchange then.
	before v1alpha1.TauDaemonStatus
	orders []krakentest.Order
	// halted: the user has halted the agent for a repair, and not resumed it.
	halted bool
}

// These are edits of the agent's manifest.
var (
	withArchive = []string{"{volume: {size: 64Mi}}", "{volume: {size: 64Mi}, archive: {secretRef: {name: archive}}}"}
	onPaper     = []string{"mode: Live", "mode: Paper"}
)

func (s *survivor) kubectl(args string) string {
	s.Helper()
	return s.run("kubectl " + args)
}

// serveArchive serves a store, and creates its Secret.
func (d *desk) serveArchive(store *archivetest.Store) {
	d.Helper()
	address := serve(d.T, "0", store, withTLS)
	secret := d.TempDir()
	if err := archivetest.WriteSecret(secret, "https://"+address); err != nil {
		d.Fatal(err)
	}
	d.run("kubectl create secret generic archive --from-file=" + secret)
	_, port, _ := net.SplitHostPort(address)
	apply(d.T, fmt.Sprintf(`apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: archive, namespace: %s}
spec: {podSelector: {}, policyTypes: [Egress], egress: [{ports: [{port: %s}]}]}
`, d.namespace, port))
}

// begin lets the agent buy, takes the snapshot, and lets the agent sell at a loss and buy again.
func (s *survivor) begin(edits ...string) {
	s.Helper()
	s.serveArchive(&s.store)
	s.startAgents(edits...)
	s.await("eth", "a position", holds("2"))
	s.snapshot = filepath.Join(s.TempDir(), "snapshot")
	s.whileDown(func() { shell(s.T, "cp", "-a", ledgers(s.T, s.namespace, "eth"), s.snapshot) })
	s.resume()
	s.await("eth", "the position after a restart", holds("2"))
	s.sell.Store(true)
	s.await("eth", "a sale", holds("0"))
	s.sell.Store(false)
	s.before = s.await("eth", "a second position in the books", func(td v1alpha1.TauDaemon) bool {
		return holds("2")(td) && td.Status.Books != nil && strings.Contains(td.Status.Books.Text, `"qty":"2"`) &&
			!strings.Contains(td.Status.Books.Text, `"realized_pnl":"0"`) &&
			(td.Spec.Mode == v1alpha1.ModePaper || td.Status.ExchangeStop.Working())
	}).Status
	s.orders = s.Orders()
}

// whileDown leaves the agent halted.
func (s *survivor) whileDown(do func()) {
	s.Helper()
	s.stopForRepair("eth")
	s.halted = true
	do()
	s.kubectl(`patch taudaemon eth --type=merge -p '{"spec":{"suspend":false}}'`)
}

func (s *survivor) resume() {
	s.Helper()
	s.resumeAfterRepair("eth")
	s.halted = false
}

func (s *survivor) putSnapshotBack() {
	s.Helper()
	folder := ledgers(s.T, s.namespace, "eth")
	shell(s.T, "rm", "-r", folder)
	shell(s.T, "cp", "-a", s.snapshot, folder)
}

func (s *survivor) deleteVolume() {
	s.Helper()
	s.kubectl("delete pvc/eth-taud pod/eth-taud-0 --wait=false")
}

// recreate removes the resource by force once the RiskPolicy has its books, calls between, and applies it again.
func (s *survivor) recreate(between func(), edits ...string) {
	s.Helper()
	until(s.T, 3*time.Minute, "the books in the RiskPolicy", func() bool {
		var policy v1alpha1.RiskPolicy
		s.has("default", &policy)
		books := policy.Status.Agents[0].Books
		return books != nil && strings.Contains(books.Text, s.before.ExchangeStop.OrderID)
	}, nil)
	abandon(s.T, client.InNamespace(s.namespace))
	until(s.T, 2*time.Minute, "the pod and the Lease to go", func() bool {
		return !s.has("eth-taud-0", &corev1.Pod{}) && !s.has("eth-taud", &coordinationv1.Lease{})
	}, nil)
	between()
	apply(s.T, s.manifest("eth", edits...))
}

func (s *survivor) awaitHalt(advice string) {
	s.Helper()
	td := s.await("eth", "a halt with the advice to "+advice, func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted &&
			strings.Contains(condition(td, v1alpha1.ConditionReady).Message, advice)
	})
	s.T.Log(condition(td, v1alpha1.ConditionReady).Message)
}

const deleteAndRecover = "delete the volume claim and the pod, and run kubectl tau recover eth"

// recovers runs the command that the status advises, and expects a paused agent that a resume lets run.
func (s *survivor) recovers() {
	s.Helper()
	if s.halted { // The user's halt outlives the volume, and recover reports it.
		s.plugin("recover eth --wait=3m 2>&1 | grep 'a user has halted it'")
		s.resume()
		s.continues()
		return
	}
	s.plugin("recover eth --wait=3m")
	s.await("eth", "a pause with the position", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StatePaused && td.Status.Position.Quantity == "2"
	})
	s.plugin("resume eth")
	s.continues()
}

// continues expects a running agent with the position, the loss and the stop from before.
func (s *survivor) continues() v1alpha1.TauDaemon {
	s.Helper()
	td := s.await("eth", "a later daemon with the position", func(td v1alpha1.TauDaemon) bool {
		return holds("2")(td) && td.Status.Daemon.ReportTime.After(s.before.Daemon.ReportTime.Time) &&
			condition(td, v1alpha1.ConditionCanBuy).Reason == "PositionOpen" &&
			td.Status.ObservedGeneration == td.Generation
	})
	s.await("eth", "five more ticks", pastTick(s.T, lastReport(s.T, td).Tick+5))
	want := s.before.Position
	got := td.Status.Position
	if got.RealizedPnL != want.RealizedPnL || got.Cost != want.Cost {
		s.Errorf("expected the loss and the cost of %+v, found %+v", want, got)
	}
	if got := s.Orders(); !slices.Equal(got, s.orders) {
		s.Errorf("expected the orders %+v, found %+v", s.orders, got)
	}
	if live := td.Spec.Mode == v1alpha1.ModeLive; live && len(s.Stops()) != 1 {
		s.Errorf("expected one stop at the exchange, found %+v", s.Stops())
	}
	return td
}

// runRecoveries runs the cases side by side, as runEdits does.
func runRecoveries(t *testing.T, cases map[string]func(*survivor)) {
	var all errgroup.Group
	for name, run := range cases {
		all.Go(func() error {
			t.Run(name, func(t *testing.T) {
				d := openDesk(t, "lost-"+name)
				run(&survivor{desk: d, market: d.open("eth", "ETH/USD")})
			})
			return nil
		})
	}
	_ = all.Wait() // a case fails its own test
}

func TestAgentNeverStartsBehindTheCluster(t *testing.T) {
	t.Parallel()
	runRecoveries(t, map[string]func(*survivor){
		"paper": func(s *survivor) {
			s.begin(onPaper...)
			s.deleteVolume()
			s.recovers()
		},
		"older": func(s *survivor) {
			s.begin()
			s.whileDown(s.putSnapshotBack)
			s.awaitHalt(deleteAndRecover)
			s.deleteVolume()
			s.recovers()
		},
	})
}

func TestEveryWayToLoseALedgerHasAWayOut(t *testing.T) {
	tier.Full(t)
	runRecoveries(t, map[string]func(*survivor){
		"live": func(s *survivor) {
			s.begin()
			s.deleteVolume()
			s.recovers()
		},
		"older-archived": func(s *survivor) {
			s.begin(withArchive...)
			s.whileDown(s.putSnapshotBack)
			s.resume()
			want := s.before.Ledger.Origin
			if got := s.continues().Status.Ledger.Origin; got != want {
				s.Errorf("expected the origin %s, found %s", want, got)
			}
		},
		"older-new-lease": func(s *survivor) {
			s.begin()
			s.recreate(func() {
				s.putSnapshotBack()
				s.kubectl("annotate pvc eth-taud " + desired.AnnotationAnchors + "-") // a snapshot has none
			})
			s.awaitHalt(deleteAndRecover)
			s.deleteVolume()
			s.recovers()
		},
		"archive-too": func(s *survivor) {
			s.begin(withArchive...)
			s.whileDown(func() {
				s.store.Edit(func(objects map[string][]byte) { clear(objects) })
				s.kubectl("delete pvc eth-taud")
			})
			s.awaitHalt("remove spec.ledger.archive")
			apply(s.T, s.manifest("eth"))
			s.recovers()
		},
		"rejected": func(s *survivor) {
			s.begin()
			s.whileDown(func() { // the operator rejects a ledger with a new key
				shell(s.T, "sh", "-c", "cd "+s.ledger("eth")+" && rm -f ledger.key ledger.pub checkpoint manifest")
			})
			s.await("eth", "a rejected head", func(td v1alpha1.TauDaemon) bool {
				return td.Status.RejectedHead != nil && td.Status.State == v1alpha1.StateHalted
			})
			s.deleteVolume()
			s.recovers()
		},
		"empty-archive": func(s *survivor) {
			s.begin()
			s.recreate(func() { s.kubectl("delete pvc eth-taud") }, withArchive...)
			s.recovers()
		},
	})
}
