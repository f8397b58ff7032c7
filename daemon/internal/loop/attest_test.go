package loop_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// operator witnesses what an agent reports, as the real operator does over the Lease.
type operator struct {
	known  *v1alpha1.LedgerReport
	accept string
}

// reported returns the next report of the agent, with a proof from the head that the
// operator witnessed.
func reported(r *agenttest.Agent, from int64) *v1alpha1.Report {
	r.T.Helper()
	rep := r.Report(v1alpha1.PhaseRunning)
	r.Must(agent.Attest(r.Ledger, &rep, from))
	return &rep
}

func (o *operator) judge(r *agenttest.Agent) witness.Verdict {
	r.T.Helper()
	from := int64(0)
	if o.known != nil {
		from = o.known.Size
	}
	rep := reported(r, from)
	v := witness.Judge(witness.Case{Before: o.known, AcceptOrigin: o.accept, Head: rep.Ledger, Proof: rep.Proof})
	if v.Outcome == witness.Accepted {
		o.known = rep.Ledger
	}
	return v
}

func (o *operator) accepts(r *agenttest.Agent, what string) {
	r.T.Helper()
	if v := o.judge(r); v.Outcome != witness.Accepted {
		r.T.Fatalf("%s: expected the head to be accepted, found %s: %s", what, v.Reason, v.Message())
	}
}

func (o *operator) refuses(r *agenttest.Agent, what, reason string) {
	r.T.Helper()
	before := o.known
	if v := o.judge(r); v.Outcome != witness.Rejected || v.Reason != reason || o.known != before {
		r.T.Fatalf("%s: expected a refusal, %s, found %s: %s", what, reason, v.Reason, v.Message())
	}
}

func durableAgent(t testing.TB) *agenttest.Agent {
	r := agenttest.New(t)
	r.LedgerOptions.Durability = ledger.Always
	r.Price = agenttest.Wave
	return r
}

// copied returns a copy of the agent's folder without the files that drop names.
func copied(r *agenttest.Agent, drop ...string) string {
	r.T.Helper()
	to := r.T.TempDir()
	r.Must(os.CopyFS(to, os.DirFS(r.Dir)))
	for _, name := range append(drop, "LOCK") {
		if err := os.Remove(filepath.Join(to, name)); err != nil && !errors.Is(err, os.ErrNotExist) {
			r.T.Fatal(err)
		}
	}
	return to
}

// startOn starts a daemon on another folder. Its clock goes on.
func startOn(r *agenttest.Agent, dir string) *agenttest.Agent {
	r.T.Helper()
	other := durableAgent(r.T)
	other.Dir = dir
	other.Clock.Advance(r.Clock.Elapsed())
	other.Start()
	return other
}

func TestOperatorAcceptsTheTrueLedgerThroughEveryRestart(t *testing.T) {
	r := durableAgent(t)
	o := &operator{}
	for boot := range 4 {
		r.Start()
		o.accepts(r, "a boot")
		for range 3 {
			r.Tick(4)
			o.accepts(r, "ticks")
		}
		if boot%2 == 0 {
			r.Must(r.Shutdown())
			o.accepts(r, "a shutdown")
		}
		r.Crash()
	}
	if _, err := ledger.Verify(r.Dir, ledger.VerifyOptions{Key: o.known.Key}); err != nil {
		t.Fatal(err)
	}
	if _, _, err := ledger.RotateKey(r.Dir); err != nil {
		t.Fatal(err)
	}
	pinned := o.known.Key
	r.Start()
	o.accepts(r, "a key that the old one signed for")
	if o.known.Key == pinned {
		t.Fatal("the key is the old one")
	}
	r.Crash()
}

func TestOperatorRefusesEveryOtherLedger(t *testing.T) {
	r := durableAgent(t)
	o := &operator{}
	r.Start()
	r.Tick(5)
	o.accepts(r, "the ledger")
	older := copied(r)
	backup := filepath.Join(t.TempDir(), "backup")
	if _, err := ledger.Backup(r.Dir, backup, nil); err != nil {
		t.Fatal(err)
	}
	r.Tick(15)
	o.accepts(r, "the ledger, grown")
	witnessed := *o.known

	// An older copy of the volume. It is shorter at first, then longer, with another past.
	old := startOn(r, older)
	o.refuses(old, "an older copy", witness.ReasonRollback)
	old.Price = func(uint64) string { return "101" }
	old.Tick(30)
	o.refuses(old, "an older copy that went on", witness.ReasonProofInvalid)
	old.Crash()

	// The same records, signed with another key.
	forged := startOn(r, copied(r, "ledger.key", "ledger.pub", "checkpoint", "manifest"))
	o.refuses(forged, "the same records under another key", witness.ReasonKeyChanged)
	forged.Crash()

	// A new ledger.
	fresh := durableAgent(t)
	fresh.Clock.Advance(time.Hour) // or its first record would be the same
	fresh.Start()
	fresh.Tick(40)
	o.refuses(fresh, "another ledger", witness.ReasonNewOrigin)
	fresh.Crash()

	// Restored from a backup that is older than the witnessed head, then from one that is not.
	lost := filepath.Join(t.TempDir(), "lost")
	if _, _, err := ledger.Restore(backup, lost, r.Clock.Elapsed().Milliseconds(), nil); err != nil {
		t.Fatal(err)
	}
	restored := startOn(r, lost)
	restored.Tick(40)
	o.refuses(restored, "a restored ledger", witness.ReasonNewOrigin)
	if v := o.judge(restored); !strings.Contains(v.Found, "does not contain the witnessed records") {
		t.Errorf("expected to be told what would be lost, found %s", v.Found)
	}
	restored.Crash()
	r.Crash()
	whole := filepath.Join(t.TempDir(), "whole")
	kept := filepath.Join(t.TempDir(), "kept")
	if _, err := ledger.Backup(r.Dir, whole, nil); err != nil {
		t.Fatal(err)
	}
	if _, _, err := ledger.Restore(whole, kept, r.Clock.Elapsed().Milliseconds(), nil); err != nil {
		t.Fatal(err)
	}
	restored = startOn(r, kept)
	o.refuses(restored, "a restored ledger that has all", witness.ReasonNewOrigin)
	if v := o.judge(restored); !strings.Contains(v.Found, "which contains the witnessed records") {
		t.Errorf("expected to be told that nothing would be lost, found %s", v.Found)
	}
	o.accept = restored.Ledger.Origin()
	o.accepts(restored, "the origin that the user accepted")
	restored.Tick(3)
	o.accepts(restored, "and its next head")
	restored.Crash()

	// The original does not come back.
	r.Start()
	o.refuses(r, "the original", witness.ReasonNewOrigin)
	r.Crash()
	if *o.known == witnessed {
		t.Error("the test shows nothing")
	}
}

func TestOnlyTheLedgersOwnHeadIsSigned(t *testing.T) {
	r := durableAgent(t)
	r.Start()
	r.Tick(5)
	for name, change := range map[string]func(*v1alpha1.LedgerReport){
		"another head":   func(l *v1alpha1.LedgerReport) { l.Head = l.Root },
		"another root":   func(l *v1alpha1.LedgerReport) { l.Root = l.Head },
		"another origin": func(l *v1alpha1.LedgerReport) { l.Origin += "0" },
		"another size":   func(l *v1alpha1.LedgerReport) { l.Size-- },
		"no record":      func(l *v1alpha1.LedgerReport) { l.Size = 0 },
		"too many":       func(l *v1alpha1.LedgerReport) { l.Size++ },
	} {
		rep := r.Report(v1alpha1.PhaseRunning)
		change(rep.Ledger)
		if err := agent.Attest(r.Ledger, &rep, 1); err == nil || rep.Ledger.Signature != "" {
			t.Errorf("%s: expected no signature, found %+v, %v", name, rep.Ledger, err)
		}
	}
	r.Crash()
}

// childFolder names the environment variable that makes a test process run
// TestDaemonThatIsToBeKilled.
const childFolder = "TAUD_TEST_KILLED_IN"

func TestDaemonThatIsToBeKilled(t *testing.T) {
	dir := os.Getenv(childFolder)
	if dir == "" {
		t.Skip("runs in a process that another test kills")
	}
	r := durableAgent(t)
	r.Dir = dir
	r.Start()
	var from int64
	fmt.Sscan(os.Getenv(childFolder+"_FROM"), &from)
	for {
		r.Tick(1)
		rep := reported(r, from)
		from = rep.Ledger.Size
		line, err := json.Marshal(rep)
		r.Must(err)
		fmt.Printf("report %s\n", line)
	}
}

// TestKilledDaemonIsAcceptedAgain kills a process several times while it commits. The next process
// must prove that its ledger begins with every head that was shown before.
func TestKilledDaemonIsAcceptedAgain(t *testing.T) {
	dir := t.TempDir()
	o := &operator{}
	total := 0
	for kill := range 4 {
		c := exec.Command(os.Args[0], "-test.run", "^TestDaemonThatIsToBeKilled$", "-test.v")
		from := int64(0)
		if o.known != nil {
			from = o.known.Size
		}
		c.Env = append(os.Environ(), childFolder+"="+dir, fmt.Sprintf("%s_FROM=%d", childFolder, from))
		out, err := c.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		c.Stderr = os.Stderr
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewScanner(out)
		seen := 0
		for seen < 3+kill && lines.Scan() {
			text, ok := strings.CutPrefix(lines.Text(), "report ")
			if !ok {
				continue
			}
			var rep v1alpha1.Report
			if err := json.Unmarshal([]byte(text), &rep); err != nil {
				t.Fatal(err)
			}
			v := witness.Judge(witness.Case{Before: o.known, Head: rep.Ledger, Proof: rep.Proof})
			if v.Outcome != witness.Accepted {
				t.Fatalf("after %d kills: %s: %s", kill, v.Reason, v.Message())
			}
			o.known = rep.Ledger
			seen++
		}
		if err := c.Process.Signal(syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		if err := c.Wait(); err == nil || seen == 0 {
			t.Fatalf("expected a process that was killed after some reports, found %v after %d", err, seen)
		}
		total += seen
	}
	r := durableAgent(t)
	r.Dir = dir
	r.Start()
	o.accepts(r, "the ledger after the last kill")
	r.Crash()
	t.Logf("killed 4 times between %d reports; %d records", total, o.known.Size)
}
