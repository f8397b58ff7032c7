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
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/s3server"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// auditedBucket is the bucket of the audit guide, on SeaweedFS.
type auditedBucket struct {
	testing.TB
	store          *s3server.Store
	auditor, owner *minio.Client
}

const auditBucket = "audit"

// newAuditedBucket runs the guide's commands. Only the owner's name in the policy differs, as the
// guide says.
func newAuditedBucket(t testing.TB, store *s3server.Store) *auditedBucket {
	b := &auditedBucket{TB: t, store: store}
	b.auditor = b.client(s3server.AccessKeyID, s3server.SecretAccessKey)
	b.owner = b.client(s3server.OwnerKeyID, s3server.OwnerSecretKey)
	tier.Program(t, "aws")
	const withEndpoint = `aws() { command aws --endpoint-url "$STORE" "$@"; }; `
	shell := exec.CommandContext(t.Context(), "sh", "-ec", withEndpoint+b.guide("sh", "aws "))
	shell.Dir = t.TempDir()
	shell.Env = b.auditorEnv("STORE=" + store.URL)
	policy := regexp.MustCompile(`\{"AWS": .*\}`).
		ReplaceAllString(b.guide(`json title="owner.json"`, "{"), `"`+s3server.OwnerARN+`"`)
	b.must(os.WriteFile(filepath.Join(shell.Dir, "owner.json"), []byte(policy), 0o600))
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return b
}

// guide returns the guide's block with that language and beginning.
func (b *auditedBucket) guide(language, start string) string {
	page, err := os.ReadFile("../../../docs/trust/audit.md")
	b.must(err)
	_, rest, found := strings.Cut(string(page), "```"+language+"\n"+start)
	if !found {
		b.Fatalf("expected a block that begins with %q in the guide, found none", start)
	}
	block, _, _ := strings.Cut(rest, "```")
	return start + block
}

func (b *auditedBucket) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *auditedBucket) client(id, secret string) *minio.Client {
	c, err := minio.New(strings.TrimPrefix(b.store.URL, "http://"),
		&minio.Options{Creds: credentials.NewStaticV4(id, secret, ""), Region: "us-east-1"})
	b.must(err)
	return c
}

func (b *auditedBucket) auditorEnv(more string) []string {
	return append(os.Environ(), "AWS_ACCESS_KEY_ID="+s3server.AccessKeyID, "AWS_DEFAULT_REGION=us-east-1",
		"AWS_SECRET_ACCESS_KEY="+s3server.SecretAccessKey, more)
}

func (b *auditedBucket) url(path string) string { return b.store.URL + "/" + auditBucket + "/" + path }

// put uploads with the owner's key, and without a condition.
func (b *auditedBucket) put(name string, body []byte) {
	_, err := b.owner.PutObject(b.Context(), auditBucket, name, bytes.NewReader(body), int64(len(body)),
		minio.PutObjectOptions{DisableContentSha256: true})
	b.must(err)
}

// command returns the guide's audit of the archive at path, and the output that the guide shows.
func (b *auditedBucket) command(path string) (c *exec.Cmd, output string) {
	typed, output, _ := strings.Cut(b.guide("console", "$ taud ledger fetch --audit"), "\n")
	args := strings.Fields(regexp.MustCompile(`https://\S+`).ReplaceAllString(typed, b.url(path)))[2:]
	self, err := os.Executable()
	b.must(err)
	c = exec.CommandContext(b.Context(), self)
	c.Dir = b.TempDir()
	c.Env = b.auditorEnv(taudArgs + "=" + strings.Join(args, "\n"))
	return c, output
}

// expect audits the archive at path, and checks the exit code and the last line.
func (b *auditedBucket) expect(path string, code int, want string) {
	b.Helper()
	c, _ := b.command(path)
	out, _ := c.CombinedOutput()
	start := []string{"The audit passed", "The audit failed: ", "The audit is incomplete: "}[code]
	last := regexp.MustCompile(`(^|\n)` + start + `.*` + want + `.*\.\n$`)
	if found := c.ProcessState.ExitCode(); found != code || !last.Match(out) {
		b.Errorf("%s: expected exit %d with %q, found %d:\n%s", path, code, want, found, out)
	}
}

// TestAuditOnARealStoreLong checks that an auditor's bucket shows a replaced or deleted record. It
// follows "Audit someone else's agent" in docs/trust/audit.md.
func TestAuditOnARealStoreLong(t *testing.T) {
	tier.Long(t)
	tier.OneQuarter(t)
	t.Parallel()
	b := newAuditedBucket(t, s3server.SeaweedFS(t))
	honestAgentPassesTheAudit(t, b)
	forgeriesFailTheAudit(t, b)
}

// trade runs the agent in dir until its ledger has that size.
func trade(t *testing.T, dir string, size uint64, end syscall.Signal) {
	daemon := taud(t, "run", "--admitted", "--config", filepath.Join(dir, "agent.yaml"), "--segment-bytes", "65536")
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	records := ledgerOf(t, dir)
	waitFor(t, fmt.Sprint(size, " records"), func() bool {
		for _, err := range ledger.Scan(records, size) {
			return err == nil
		}
		return false
	})
	_ = daemon.Process.Signal(end)
	_ = daemon.Wait() // It may have been killed.
}

func auditedAgent(t *testing.T, more ...string) string {
	dir := t.TempDir()
	put(t, dir, "agent.yaml",
		configtest.Admitted(append([]string{fastSpec, configtest.Eager, "tick: {interval: 10ms}"}, more...)...))
	return dir
}

func honestAgentPassesTheAudit(t *testing.T, b *auditedBucket) {
	dir := auditedAgent(t, "ledger: {archive: {secretRef: {name: archive}}}")
	path := "/" + agentIn(t, dir).Path()
	secret := archiveSecretOf(dir)
	b.must(archivetest.WriteSecret(secret, ""))
	put(t, secret, credential.ArchiveURL, b.url("honest"))
	put(t, secret, credential.AccessKeyID, s3server.OwnerKeyID)
	put(t, secret, credential.SecretAccessKey, s3server.OwnerSecretKey)
	trade(t, dir, 100, syscall.SIGKILL)
	trade(t, dir, 1550, syscall.SIGTERM)
	b.expect("honest"+path, 0, "one history")

	backup := filepath.Join(t.TempDir(), "backup")
	_, err := ledger.Backup(ledgerOf(t, dir), backup, nil)
	b.must(err)
	b.prune(ledgerOf(t, dir))
	trade(t, dir, 1700, syscall.SIGKILL)
	failOver := func(size uint64) {
		b.must(os.RemoveAll(filepath.Join(dir, "data")))
		trade(t, dir, size, syscall.SIGTERM)
	}
	failOver(1850)
	c, shown := b.command("honest" + path)
	out, err := c.Output()
	t.Logf("%s", out)
	b.must(err)
	for line := range strings.Lines(shown) {
		pattern := regexp.MustCompile(`…|\d+`).ReplaceAllString(regexp.QuoteMeta(line), ".*")
		if !regexp.MustCompile(pattern).Match(out) {
			t.Errorf("expected the guide's line %q, found none", line)
		}
	}

	c, _ = b.command("honest" + path)
	c.Env[len(c.Env)-1] += "\n--json"
	if out, err = c.Output(); err != nil || !json.Valid(out) || !bytes.Contains(out, []byte(`"archive":{"key":`)) {
		t.Errorf("expected the audit as JSON, found %v: %s", err, out)
	}

	_, _, _, err = ledger.Replace(backup, ledgerOf(t, dir), time.Now().UnixMilli(), nil)
	b.must(err)
	put(t, secret, credential.ArchiveURL, b.url("from-backup"))
	trade(t, dir, 1650, syscall.SIGTERM)
	b.expect("from-backup"+path, 0, "one history")

	b.prune(ledgerOf(t, dir))
	put(t, secret, credential.LedgerKey, "0b5c97a2e41f68d3c70a9e25b8146fd3")
	put(t, secret, credential.ArchiveURL, b.url("rotated"))
	trade(t, dir, 1750, syscall.SIGTERM)
	failOver(1850)
	b.expect("rotated"+path, 2, "no history of the first")
}

func (b *auditedBucket) prune(dir string) {
	l, _, err := ledger.Open(dir, ledger.Options{})
	b.must(err)
	anchor := ledger.Checkpoint{Origin: l.Origin(), Size: l.Head().Size, Root: l.Head().Root}
	_, err = l.Prune(b.Context(), ledger.PruneOptions{BeforeMS: math.MaxInt64, Anchor: anchor})
	b.must(errors.Join(err, l.Close()))
	if !l.HasPruned() {
		b.Fatal("expected pruned records, found none")
	}
}

// ownersLedger opens the ledger in dir with the key of the forged objects.
func (b *auditedBucket) ownersLedger(dir string) *ledger.Ledger {
	b.must(ledger.UseKey(dir, archivetest.Key(""), func() error { return nil }))
	l, _, err := ledger.Open(dir, ledger.Options{})
	b.must(err)
	b.Cleanup(func() { b.must(l.Close()) })
	return l
}

func (b *auditedBucket) upload(path string, objects ...archivetest.Object) {
	for _, o := range objects {
		b.put(path+"/"+o.Name, o.Encode(archivetest.Key("")))
	}
}

func forgeriesFailTheAudit(t *testing.T, b *auditedBucket) {
	run := func() string {
		dir := auditedAgent(t)
		trade(t, dir, 30, syscall.SIGTERM)
		return ledgerOf(t, dir)
	}
	agent := "/" + agentIn(t, auditedAgent(t)).Path()
	honest := b.ownersLedger(run())
	better := b.ownersLedger(run())
	first := archivetest.Log(honest, 0, 10)
	second := archivetest.Log(honest, 10, 20)
	_, err := honest.Commit(ledger.KindTick, 1, honest.Head().Epoch, nil)
	b.must(err)
	for path, c := range map[string]struct {
		object archivetest.Object
		code   int
		want   string
	}{
		"retried":     {second, 0, "one history of 20 records"},
		"overwritten": {archivetest.Log(better, 0, 10), 1, "was replaced"},
		"shortened":   {archivetest.Log(honest, 10, 11), 1, "was replaced"},
		"swapped":     {archivetest.Base(better, 30).At(20), 1, "the last good object is log/0+10"},
		"rebased":     {archivetest.Base(better, 20), 1, "the ledger was rewritten"},
		"second-copy": {archivetest.Log(better, 20, 30), 1, "another ledger's"},
		"gap":         {archivetest.Log(honest, 25, 30), 1, "expected the object log/0+20"},
		"false-tick":  {archivetest.Log(honest, 20, honest.Head().Size), 1, "an observation"},
	} {
		b.upload(path+agent, first, second, c.object)
		b.expect(path+agent, c.code, c.want)
	}

	b.upload("copied/btc/live-BTC-USD", first, second)
	b.expect("copied/btc/live-BTC-USD", 1, "which this URL does not name")

	older := b.ownersLedger(t.TempDir())
	boot := regexp.MustCompile(`"epoch":\d+,(.*)`).FindSubmatch(first.Content)[1]
	boot = regexp.MustCompile(`"rules":\d+`).ReplaceAll(boot, []byte(`"rules":18`))
	_, err = older.Commit(ledger.KindBoot, 1, 1, append([]byte("{"), boot...))
	b.must(err)
	b.upload("older-rules"+agent, archivetest.Log(older, 0, 1))
	b.expect("older-rules"+agent, 2, "logic version 18")

	// On SeaweedFS, this upload hides an object from the plain listing, but not from that of
	// versions.
	b.upload("hidden"+agent, first, second)
	b.put("hidden"+agent+"/"+second.Name+".versions/", nil)
	b.expect("hidden"+agent, 0, "one history of 20 records")

	ctx := t.Context()
	name := "retried" + agent + "/" + second.Name
	stored, err := b.auditor.StatObject(ctx, auditBucket, name, minio.StatObjectOptions{})
	b.must(err)
	for i, err := range []error{
		b.owner.RemoveObject(ctx, auditBucket, name, minio.RemoveObjectOptions{}),
		b.owner.RemoveObject(ctx, auditBucket, name, minio.RemoveObjectOptions{VersionID: stored.VersionID}),
		b.owner.SuspendVersioning(ctx, auditBucket),
		b.owner.SetBucketPolicy(ctx, auditBucket, ""),
	} {
		if minio.ToErrorResponse(err).Code != minio.AccessDenied {
			t.Errorf("the owner's request %d: expected a denial, found %v", i, err)
		}
	}
	b.must(b.auditor.RemoveObject(ctx, auditBucket, name, minio.RemoveObjectOptions{}))
	b.expect("retried"+agent, 1, "was deleted")
	b.expect("typo", 2, "no records")

	b.must(b.auditor.SuspendVersioning(ctx, auditBucket))
	b.upload("suspended"+agent, archivetest.Log(better, 0, 10), first)
	b.expect("suspended"+agent, 2, "keeps no versions")
	b.must(b.auditor.EnableVersioning(ctx, auditBucket))
	b.expect("suspended"+agent, 2, "while the bucket kept no versions")
}
