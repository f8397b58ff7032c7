package agent

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// TestHaltForACredentialEndsWhenItsSecretChanges: a Secret is often made without the hosts at
// first. Nobody should have to delete the pod after that is fixed.
func TestHaltForACredentialEndsWhenItsSecretChanges(t *testing.T) {
	dir := folder(t,
		`oracle: {sources: [{name: a, http: {url: "https://api.example/$(token)", price: $.p, secretRef: {name: secret}}}]}`)
	secret := secretOf(dir)
	put(t, secret, credential.Token, "abc")
	_, err := load(dir)
	if err == nil || !strings.Contains(err.Error(), "expected api.example in allowed-hosts") {
		t.Fatalf("expected a credential that may not be used, found %v", err)
	}
	d := alone(&daemon{load: loader(dir), platform: inPod{uid: "pod"}})
	h := d.halted(t.Context(), nil, &loop.HaltError{Reason: fault.HaltInvalidConfig, Err: err})
	if h.Released() {
		t.Error("expected the halt to last while nothing changes")
	}
	put(t, secret, credential.AllowedHosts, "api.example")
	if !h.Released() {
		t.Error("expected the halt to end after the Secret was changed")
	}
	if _, err := load(dir); err != nil {
		t.Errorf("expected the daemon to start, found %v", err)
	}
	if h := d.halted(t.Context(), nil, &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: err}); h.Released != nil {
		t.Error("expected no Secret to end the halt for a damaged ledger")
	}
}

func TestWrongCredentialShowsBeforeTheWaitForTheLease(t *testing.T) {
	dir := folder(t, "tick: {interval: 5s, deadline: 5s}",
		`oracle: {sources: [{name: a, http: {url: "https://api.example", price: $.p}}]}`,
		fmt.Sprintf(krakenVenue, "https://api.kraken.com"))
	put(t, secretOf(dir), credential.APIKey, "key")
	put(t, secretOf(dir), credential.PrivateKey, "no-base64")
	lease := newLease(nil)
	lease.annotate(v1alpha1.AnnotationReleased, "") // another daemon may still act
	d := podDaemon(t, dir, lease)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	_, err := d.start(ctx)
	if d.ledger != nil {
		defer d.ledger.Close()
	}
	var halt *loop.HaltError
	if !errors.As(err, &halt) || halt.Reason != fault.HaltVenueFailed ||
		!strings.Contains(err.Error(), credential.PrivateKey) {
		t.Errorf("expected a halt that names the private key, found %v", err)
	}
}

// TestHaltBeforeTheFirstTickReportsTheLedgersPosition: without a position in the report, the
// operator would let the agent leave its market.
func TestHaltBeforeTheFirstTickReportsTheLedgersPosition(t *testing.T) {
	dir := folder(t, configtest.Eager)
	before := podDaemon(t, dir, newLease(nil))
	l, err := before.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	holdsNothing := func() bool {
		r := before.reporter.Report(l.Status(), v1alpha1.PhaseRunning)
		return r.Position.Quantity == "0" && r.Tick < 1000
	}
	if err := before.end(t.Context(), l,
		l.Drive(t.Context(), holdsNothing, func() string { return "it has bought" })); err != nil {
		t.Fatal(err)
	}

	d := podDaemon(t, dir, newLease(nil)) // a new Lease has no report
	d.Config.Mode = config.ModeLive       // without a venue
	_, err = d.start(t.Context())
	var halt *loop.HaltError
	if !errors.As(err, &halt) {
		t.Fatalf("expected a halt, found %v", err)
	}
	defer d.ledger.Close()
	if found := d.halted(t.Context(), nil, halt).Report.Position.Quantity; found != "1" {
		t.Errorf("expected the position 1, found %q", found)
	}
}

func TestHaltRepeatsThatNothingIsHeldOnlyIfNothingCouldBeBoughtSince(t *testing.T) {
	for before, want := range map[string]string{
		`{"epoch":9,"phase":"Running","position":{"quantity":"0"}}`:                   "",
		`{"epoch":9,"phase":"Running","position":{"quantity":"2"}}`:                   "2",
		`{"epoch":9,"phase":"Running","reduceOnly":true,"position":{"quantity":"0"}}`: "0",
		`{"epoch":9,"phase":"Stopped","position":{"quantity":"0"}}`:                   "0",
		`{"epoch":8,"phase":"Stopped","position":{"quantity":"0"}}`:                   "",
	} {
		lease := newLease(nil)
		lease.lease.Spec.LeaseTransitions = new(int32(9))
		lease.annotate(v1alpha1.AnnotationReport, before)
		d := podDaemon(t, folder(t), lease)
		if err := d.platform.loadHistory(t.Context(), d); err != nil {
			t.Fatal(err)
		}
		damaged := &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: errors.New("a bit is another")}
		r := d.halted(t.Context(), nil, damaged).Report
		if r.Position.Quantity != want {
			t.Errorf("after the report %s: expected the position %q, found %q", before, want, r.Position.Quantity)
		}
	}
}

func TestFirstBootRetriesAnUnreachableVenue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := alone(&daemon{platform: inPod{uid: "pod"}})
		h := d.halted(t.Context(), nil, &loop.HaltError{Reason: fault.HaltVenueUnreachable, Err: errors.New("away")})
		if h.Released() {
			t.Error("expected a pause before the next try, found none")
		}
		time.Sleep(time.Minute)
		if !h.Released() {
			t.Error("expected another try after a minute, found none")
		}
	})
}

// TestManualHaltInAPod keeps the process, which reports it, until a release waits; the next boot
// takes that up.
func TestManualHaltInAPod(t *testing.T) {
	dir, ledgerDir := ticked(t, 12)
	api := newLease(map[string]string{v1alpha1.AnnotationReport: `{"version":1}`})
	order := func(o command.Request) *command.Submitted {
		t.Helper()
		g, err := command.Submit(filepath.Join(dir, "data"), o)
		if err != nil {
			t.Fatal(err)
		}
		return g
	}
	halt := order(command.Request{Control: controlcmd.Halt, Argument: "maintenance"})
	d := podDaemon(t, dir, api)
	l, err := d.start(t.Context())
	var ordered *loop.HaltError
	if !errors.As(err, &ordered) || ordered.Reason != fault.HaltOrdered {
		t.Fatalf("expected the halt that was ordered before the start, found %v", err)
	}
	if a, err := halt.Wait(t.Context()); err != nil || !a.Done {
		t.Fatalf("%+v %v", a, err)
	}
	_, head := headOf(t, ledgerDir)
	ended := make(chan error)
	go func() { ended <- d.end(t.Context(), l, ordered) }()
	for api.report(t).Phase != v1alpha1.PhaseHalted {
		time.Sleep(10 * time.Millisecond)
	}
	r := api.report(t)
	if r.Reason != string(fault.HaltOrdered) || !strings.Contains(r.Message, "maintenance") || r.Ledger == nil ||
		r.Ledger.Head != head.Head || r.Tick == 0 {
		t.Fatalf("expected why, and the head and the tick as they are, found %+v %+v", r, r.Ledger)
	}
	if want := (v1alpha1.HaltReport{By: "User", Note: "maintenance", EndsWith: "Resume"}); *r.Halt != want {
		t.Errorf("expected %+v, found %+v", want, r.Halt)
	}
	release := order(command.Request{Control: controlcmd.Resume})
	if err := <-ended; !errors.Is(err, errRestart) {
		t.Fatalf("expected to start over, found %v", err)
	}
	if result, _ := headOf(t, ledgerDir); result.Head.Leaf.String() != head.Head {
		t.Fatalf("a halted ledger was written to: %+v, then %+v", head, result.Head)
	}

	d = podDaemon(t, dir, api)
	d.bootID = "next"
	if l, err = d.start(t.Context()); err != nil {
		t.Fatal(err)
	}
	stopped := make(chan error)
	ctx, stop := context.WithCancel(t.Context())
	go func() { stopped <- d.end(ctx, l, l.Run(ctx)) }()
	if a, err := release.Wait(t.Context()); err != nil || a.Text != "the halt has ended (maintenance)" {
		t.Fatalf("%+v %v", a, err)
	}
	stop()
	if err := <-stopped; err != nil {
		t.Fatal(err)
	}
	if _, err := ledger.Verify(ledgerDir, ledger.VerifyOptions{}); err != nil {
		t.Fatal(err)
	}
}
