package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// These ledgers were written by the real programs. Each has one trade for each run.
const (
	rolledBackLedger = "testdata/upgraded/0.6.0-0.7.0-0.6.0"
	oldestLedger     = "testdata/upgraded/0.1.0"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// continued returns a copy of a ledger, after this program has run its agent for a few ticks.
func continued(t *testing.T, recorded string) string {
	t.Helper()
	dir := t.TempDir()
	put(t, dir, "agent.yaml", string(must(os.ReadFile("testdata/upgraded/agent.yaml"))))
	copied := ledgerOf(t, dir)
	if err := os.CopyFS(copied, os.DirFS(recorded)); err != nil {
		t.Fatal(err)
	}
	ticks := func() uint64 {
		found, _ := ledger.Verify(copied, ledger.VerifyOptions{}) // The audit reports any damage.
		return found.ByKind[ledger.KindTick]
	}
	before := ticks()
	daemon := taud(t, "run", "--config", filepath.Join(dir, "agent.yaml"))
	ended := make(chan error, 1)
	var log bytes.Buffer
	daemon.Stderr = &log
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { ended <- daemon.Wait() }()
	for ticks() < before+2 {
		select {
		case err := <-ended:
			t.Fatalf("the daemon ended by itself: %v: %s", err, &log)
		case <-time.After(20 * time.Millisecond):
		}
	}
	if err := errors.Join(daemon.Process.Signal(syscall.SIGTERM), <-ended); err != nil {
		t.Fatalf("%v: %s", err, &log)
	}
	return copied
}

// forged returns the first size records of a ledger, with a replacement in the record seq. All hashes are
// recomputed and signed.
func forged(t *testing.T, dir string, size, seq uint64, old, replacement string) string {
	t.Helper()
	out := t.TempDir()
	l, _, err := ledger.Open(out, ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil {
			t.Fatal(err)
		}
		body := string(rec.Body())
		if rec.Seq == seq {
			if !strings.Contains(body, old) {
				t.Fatalf("want %s in record %d, got %s", old, seq, body)
			}
			body = strings.Replace(body, old, replacement, 1)
		}
		if rec.Seq < size {
			must(l.Commit(rec.Kind, rec.UnixMilli, rec.Epoch, []byte(body)))
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return out
}

// sealed returns a copy of a ledger in small, sealed segments. Retention has deleted as many of them as it
// may before the Unix time pruneBeforeMS.
func sealed(t *testing.T, dir string, pruneBeforeMS int64) string {
	t.Helper()
	out := t.TempDir()
	l, _, err := ledger.Open(out, ledger.Options{SegmentBytes: 45_000})
	if err != nil {
		t.Fatal(err)
	}
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil {
			t.Fatal(err)
		}
		must(l.Commit(rec.Kind, rec.UnixMilli, rec.Epoch, rec.Body()))
	}
	allSealed := func() bool {
		found, err := ledger.Verify(out, ledger.VerifyOptions{})
		return err == nil && found.Sealed > 0 && found.Sealed == found.Segments-1
	}
	for !allSealed() && l.SealError() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	anchor := ledger.Checkpoint{Origin: l.Origin(), Size: l.Head().Size, Root: l.Head().Root}
	must(l.Prune(t.Context(), ledger.PruneOptions{BeforeMS: pruneBeforeMS, Anchor: anchor}))
	if err := errors.Join(l.SealError(), l.Close()); err != nil {
		t.Fatal(err)
	}
	return out
}

// withWrongDecision returns the rolled-back ledger up to the end of a range. The last tick of that range
// has another verdict of a spec, which only a replay notices.
func withWrongDecision(t *testing.T, last uint64) string {
	t.Helper()
	return forged(t, rolledBackLedger, last+1, last-2, `"monitors":["0"`, `"monitors":["1"`)
}

// guideScript returns a function that runs the script of the audit guide. programs maps the name of each
// earlier release's program to its file, or to "" for this program.
func guideScript(t *testing.T, programs map[string]string) func(dir string, code int, want string) {
	t.Helper()
	tier.Program(t, "jq")
	_, script, _ := strings.Cut(string(must(os.ReadFile("../../../docs/trust/audit.md"))), "sh title=\"audit.sh\"\n")
	script, _, _ = strings.Cut(script, "```")
	bin := t.TempDir()
	put(t, bin, "audit.sh", script)
	put(t, bin, "taud.sh", fmt.Sprintf("#!/bin/sh\n%s=$(printf '%%s\\n' \"$@\") exec '%s'\n",
		taudArgs, must(os.Executable())))
	self := filepath.Join(bin, "taud.sh")
	err := errors.Join(os.Chmod(self, 0o700), os.Symlink(self, filepath.Join(bin, "taud")))
	for name, file := range programs {
		if file == "" {
			file = self
		}
		err = errors.Join(err, os.Symlink(file, filepath.Join(bin, name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return func(dir string, wantCode int, want string) {
		t.Helper()
		shell := exec.CommandContext(t.Context(), "sh", filepath.Join(bin, "audit.sh"), dir)
		shell.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
		if code, out, stderr := exited(t, shell); code != wantCode || !strings.Contains(out+stderr, want) {
			t.Errorf("want exit code %d and %q, got %d and\n%s%s", wantCode, want, code, out, stderr)
		}
	}
}

func TestAuditNamesEachRangeOfAnUpgradedLedger(t *testing.T) {
	t.Parallel()
	dir := continued(t, rolledBackLedger)
	expectAudit(t, dir, exitGood, "\nrecords 12 to 24 have logic version 25, of release 0.7.0: their money was audited",
		"\nThe audit passed: …, but the decisions of 38 records were not replayed. The agent was rolled back")
	type versionRange struct {
		Rules, First, Last int
		Release, Head      string
		MoneyAudited       bool `json:"money_audited"`
	}
	exportedHead := func(last string) string {
		var exported struct{ Head struct{ Leaf string } }
		part := filepath.Join(t.TempDir(), "part")
		_, out, stderr := runCLI(t, "ledger", "export", dir, part, "--json", "--last", last)
		if err := json.Unmarshal([]byte(out), &exported); err != nil {
			t.Fatal(err, stderr)
		}
		return exported.Head.Leaf
	}
	var got struct{ Followed []versionRange }
	_, out, _ := runCLI(t, "replay", dir, "--json")
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err)
	}
	want := []versionRange{
		{24, 0, 11, "0.6.0", exportedHead("11"), true},
		{25, 12, 24, "0.7.0", exportedHead("24"), true},
		{24, 25, 37, "0.6.0", exportedHead("37"), true},
	}
	if diff := cmp.Diff(want, got.Followed); diff != "" {
		t.Errorf("the ranges differ (-want +got):\n%s", diff)
	}
	if code, _, stderr := runCLI(t, "ledger", "export", dir, "part"); code != exitUnsaid ||
		!strings.Contains(stderr, "--last: expected") {
		t.Errorf("want an export without --last to be refused, got exit code %d and %s", code, stderr)
	}
}

func TestAuditContinuesAfterRecordsThatAreTooOld(t *testing.T) {
	t.Parallel()
	expectAudit(t, oldestLedger, exitUnsaid, "The audit is incomplete: records 0 to 11 … only from release 0.4.0 on.")
	dir := continued(t, oldestLedger)
	const warning = "the money in records 0 to 11 was not audited, because release 0.1.0 is too old"
	expectAudit(t, dir, exitGood,
		"records 0 to 11 have logic version 10, of release 0.1.0: their money was not audited",
		"(includes the unchecked balances of record 12 of ", "\nThe audit passed with a warning: "+warning+". ")
	guideScript(t, nil)(dir, 1, "Not accepted: "+warning)
}

func TestRangeWithoutAnAuditOfItsMoneyIsNeverClean(t *testing.T) {
	t.Parallel()
	// The boots are the records 0, 12 and 25. An order's ID depends on the records before it, so each
	// forged ledger ends soon after the forged boot, or has no audited order after it.
	for _, c := range []struct {
		size, boot uint64
		claim      int
	}{
		{13, 0, 18},
		{13, 0, core.LogicVersion + 1},
		{12, 0, 17},
		{25, 12, 17},
		{26, 12, 17},
		{26, 12, 0},
		{26, 12, core.LogicVersion + 1},
		{38, 25, 17},
	} {
		recorded := map[uint64]string{0: `"rules":24`, 12: `"rules":25`, 25: `"rules":24`}[c.boot]
		dir := forged(t, rolledBackLedger, c.size, c.boot, recorded, fmt.Sprint(`"rules":`, c.claim))
		expectAudit(t, dir, exitUnsaid,
			fmt.Sprintf("The audit is incomplete: records %d to … version %d,", c.boot, c.claim))
	}
}

func TestGuideScriptNeedsTheProgramOfEachRange(t *testing.T) {
	t.Parallel()
	guideScript(t, nil)(rolledBackLedger, 1, "taud-0.6.0 fails for records 0 to 11")
	run := guideScript(t, map[string]string{"taud-0.6.0": ""})
	run(rolledBackLedger, 1, "taud-0.6.0 has not replayed records 0 to 11")
	run(fmt.Sprint("../../internal/loop/testdata/rules-", core.LogicVersion), 0, "Accepted: ")
}

// buildRelease compiles taud as it was at a commit, and returns its file.
func buildRelease(t *testing.T, commit string) string {
	t.Helper()
	if err := exec.CommandContext(t.Context(), "git", "cat-file", "-e", commit).Run(); err != nil {
		tier.Missing(t, "a git repository with the commit %s", commit)
	}
	dir := t.TempDir()
	const script = `git archive "$1" | tar -x -C "$2"; cd "$2"; go build -buildvcs=false -o taud ./daemon/cmd/taud`
	build := exec.CommandContext(t.Context(), "sh", "-ec", script, "sh", commit, dir)
	build.Dir = "../../.."
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v: %s", commit, err, out)
	}
	return filepath.Join(dir, "taud")
}

func TestGuideScriptReplaysWithTheRealReleasesLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	run := guideScript(t, map[string]string{
		"taud-0.6.0": buildRelease(t, "9f2ebce8"),
		"taud-0.7.0": buildRelease(t, "e662e4b4"),
	})
	const lastRange = "to 37 replay with release 0.6.0.\n"
	const accepted = "Records 0 to 11 replay with release 0.6.0.\nRecords 12 to 24 replay with release 0.7.0.\n" +
		"Records 25 " + lastRange + "Accepted: "
	honest := continued(t, rolledBackLedger)
	run(honest, 0, accepted)
	run(sealed(t, honest, 0), 0, accepted)
	run(sealed(t, honest, math.MaxInt64), 1, lastRange+"Not accepted: the balances after the pruned records")
	for _, last := range []uint64{11, 24, 37} {
		dir := continued(t, withWrongDecision(t, last))
		expectAudit(t, dir, exitGood, "The audit passed: ")
		run(dir, 1, fmt.Sprintf("to %d: The audit failed: record %d does not follow", last, last-2))
	}
}
