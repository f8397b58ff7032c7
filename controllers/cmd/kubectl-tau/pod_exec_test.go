package main

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/streaming/pkg/httpstream/wsstream"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// withPod returns a plugin whose cluster has an agent with a pod. Each command in the pod prints
// what answer returns for the command's line.
func withPod(t *testing.T, td *v1alpha1.TauDaemon, answer func(command string) string) *plugin {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/exec") {
			http.NotFound(w, r)
			return
		}
		const stdout = 1
		socket := wsstream.NewConn(map[string]wsstream.ChannelProtocolConfig{
			"v5.channel.k8s.io": {Binary: true, Channels: []wsstream.ChannelType{stdout: wsstream.WriteChannel}}})
		_, channels, err := socket.Open(w, r)
		if err != nil {
			t.Error(err)
			return
		}
		defer socket.Close()
		_, _ = io.WriteString(channels[stdout], answer(strings.Join(r.URL.Query()["command"], " ")))
	}))
	t.Cleanup(server.Close)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Name:        desired.PodName(td.Name),
		Namespace:   td.Namespace,
		Annotations: map[string]string{desired.AnnotationLedger: "paper"},
	}}
	strategy := &corev1.Pod{ObjectMeta: named(td.Name + "-strategy-0")}
	strategy.Labels = map[string]string{desired.LabelName: desired.StrategyLabel(td.Name)}
	cluster := fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithObjects(td, pod, strategy).Build()
	return &plugin{client: cluster, rest: &rest.Config{Host: server.URL}, namespace: td.Namespace}
}

// execute runs a command, and returns its standard output.
func execute(t *testing.T, p plugin, args ...string) (string, error) {
	t.Helper()
	var out strings.Builder
	root := newRoot(&p)
	root.SetOut(&out)
	root.SetErr(io.Discard)
	root.SetArgs(args)
	err := root.ExecuteContext(t.Context())
	return out.String(), err
}

// witnessed returns an agent, and its ledger as an archive. The ledger has three records, and the
// operator witnessed two of them.
func witnessed(t testing.TB) (td *v1alpha1.TauDaemon, archive string) {
	t.Helper()
	dir := t.TempDir()
	backup := filepath.Join(t.TempDir(), "backup")
	l, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	td = quarantined()
	for _, kind := range []ledger.Kind{ledger.KindBoot, ledger.KindTick, ledger.KindTick} {
		head := l.Head()
		td.Status.Ledger = &v1alpha1.LedgerReport{
			Size: int64(head.Size),
			Head: head.Leaf.String(),
			Root: head.Root.String(),
		}
		if _, err := l.Commit(kind, reportTime.UnixMilli(), 1, []byte("{}")); err != nil {
			t.Fatal(err)
		}
	}
	td.Status.Ledger.Key, err = l.Key()
	if err := errors.Join(err, l.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := ledger.Backup(dir, backup, nil); err != nil {
		t.Fatal(err)
	}
	var packed bytes.Buffer
	files := tar.NewWriter(&packed)
	if err := errors.Join(files.AddFS(os.DirFS(backup)), files.Close()); err != nil {
		t.Fatal(err)
	}
	return td, packed.String()
}

func TestEachCommandThatReadsPrintsJSON(t *testing.T) {
	t.Chdir(t.TempDir())
	td, archive := witnessed(t)
	p := withPod(t, td, func(command string) string {
		switch {
		case strings.HasPrefix(command, "/taud ledger backup"):
			return archive
		case strings.HasSuffix(command, "--tick 7 --json"):
			return `{"tick": 7, "why": "tick 7: nothing was wanted"}`
		case strings.HasSuffix(command, "--tick 0 --specs --json"):
			return `{"tick": 9, "trace": {"guards": []}}`
		case strings.HasSuffix(command, "--kind=boot --json"):
			return `{"kind":"boot"}`
		}
		return "human-readable output"
	})
	giveDecision(t, p, lastDecision)
	for command, expected := range map[string]map[string]string{
		"status -o json": {"kind": "List"},
		"why eth -o json": {
			"name":  "eth",
			"tick":  "4711",
			"state": "Quarantined",
			"why":   lastDecision,
		},
		"why eth --tick 7 -o json":            {"name": "eth", "tick": "7", "why": "tick 7: nothing was wanted"},
		"why eth --specs -o json":             {"name": "eth", "tick": "9", "trace": "map[guards:[]]"},
		"ledger show eth -o json --kind boot": {"kind": "boot"},
		"ledger verify eth -o json": {
			"name":      "eth",
			"witnessed": "2",
			"unsigned":  "0",
			"byKind":    "map[boot:1 tick:2]",
		},
		"ledger backup eth copy --output json": {"name": "eth", "witnessed": "2"},
	} {
		out, err := execute(t, *p, strings.Fields(command)...)
		var found map[string]any
		if err != nil || json.Unmarshal([]byte(out), &found) != nil {
			t.Errorf("%s: expected JSON, found %q, %v", command, out, err)
			continue
		}
		for key, value := range expected {
			if fmt.Sprint(found[key]) != value {
				t.Errorf("%s: %s: expected %s, found %v", command, key, value, found[key])
			}
		}
	}
	_, err := execute(t, *p, "why", "eth", "-o", "wide")
	if err == nil || !strings.Contains(err.Error(), "expected json, yaml") {
		t.Errorf("-o wide: expected an error that names json, found %v", err)
	}
}

// filesHere returns the names in the working directory.
func filesHere(t *testing.T) string {
	t.Helper()
	names, err := filepath.Glob("*")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(names, " ")
}

func TestReportThatFailsKeepsTheLastOne(t *testing.T) {
	t.Chdir(t.TempDir())
	const file = "eth-support.tar.gz"
	p := withPod(t, quarantined(), func(string) string { return "" })
	if _, err := execute(t, *p, "support-bundle", "eth"); err != nil {
		t.Fatal(err)
	}
	last, err := os.ReadFile(file)
	if err != nil || len(last) == 0 {
		t.Fatalf("expected a report, found %d bytes, %v", len(last), err)
	}
	p.namespace = "wrong"
	if _, err := execute(t, *p, "support-bundle", "eth"); err == nil {
		t.Error("a wrong namespace: expected an error, found none")
	}
	if now, err := os.ReadFile(file); err != nil || !bytes.Equal(now, last) || filesHere(t) != file {
		t.Errorf("expected only the last report of %d bytes, found %d bytes and the files %q, %v",
			len(last), len(now), filesHere(t), err)
	}
}

func TestResolveSendsACompleteStatementWithTheUsersName(t *testing.T) {
	p := withPod(t, quarantined(), func(command string) string { return command })
	var denied error
	p.client = interceptor.NewClient(p.client.(client.WithWatch), interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			o.(*authenticationv1.SelfSubjectReview).Status.UserInfo.Username = "alice"
			return denied
		},
	})
	const taud = "/taud resolve --wait=2m0s --by=alice "
	for _, c := range []struct {
		args, sent, problem string
		denied              error
	}{
		{args: "eth 3f9c --not-executed", sent: taud + "--not-executed=true -- 3f9c"},
		{
			args: "eth 3f9c --fee 0.2 --price 3070 --quantity 0.02",
			sent: taud + "--quantity=0.02 --price=3070 --fee=0.2 -- 3f9c",
		},
		{args: "--not-executed -- eth --by=bob", sent: taud + "--not-executed=true -- --by=bob"},
		{args: "eth 3f9c", problem: "[not-executed quantity] is required"},
		{args: "eth 3f9c --quantity 0.02", problem: "missing [price]"},
		{args: "eth 3f9c --quantity 1 --price 2", problem: "missing --fee or --base-fee"},
		{
			args: "eth a --quantity 1 --price 2 --base-fee 0.1",
			sent: taud + "--quantity=1 --price=2 --base-fee=0.1 -- a",
		},
		{args: "eth 3f9c --not-executed --quantity 1 --price 1 --fee 0", problem: "were all set"},
		{args: "btc 3f9c --not-executed", problem: "btc"},
		{
			args:    "eth 3f9c --not-executed",
			denied:  errors.New("forbidden"),
			problem: "your user name for the ledger: forbidden",
		},
	} {
		denied = c.denied
		out, err := execute(t, *p, strings.Fields("resolve "+c.args)...)
		if out != c.sent || (err != nil) != (c.problem != "") ||
			err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%s: expected the command %q and the error %q, found %q and %v",
				c.args, c.sent, c.problem, out, err)
		}
	}
}

func TestNeitherAnnotationsNorAPodCommandTheTerminal(t *testing.T) {
	const (
		attack  = "\x1b]0;x\a"
		escaped = `\u001b]0;x\u0007`
	)
	td := quarantined()
	td.Status.Verb.Incident = attack
	p := withPod(t, td, func(string) string { return attack })
	giveDecision(t, p, attack)
	for _, command := range []string{"status eth", "status", "why eth --tick 7", "ledger show eth"} {
		out, err := execute(t, *p, strings.Fields(command)...)
		if err != nil || strings.ContainsAny(out, "\x1b\a") || !strings.Contains(out, escaped) {
			t.Errorf("%s: want %s and no control character, got %q, %v", command, escaped, out, err)
		}
	}
}

func TestControlCommandCannotForgeALineOfTheStatus(t *testing.T) {
	const forged = "\n  position       flat"
	td := quarantined()
	td.Status.Verb.Incident = "m1" + forged
	for i := range td.Status.Conditions {
		td.Status.Conditions[i].Message = td.Status.Verb.Incident
	}
	p := withPod(t, td, func(string) string { return "" })
	giveDecision(t, p, lastDecision+forged)
	out, err := execute(t, *p, "status", "eth")
	if err != nil || !strings.Contains(out, `m1\n  position`) || strings.Contains(out, forged) {
		t.Errorf("want the annotation and no forged position, got %q, %v", out, err)
	}
}
