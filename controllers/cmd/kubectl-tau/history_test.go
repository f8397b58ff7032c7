package main

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

func TestPeriodReachesThePodAsTyped(t *testing.T) {
	const dir = desired.LedgerDir + "/paper"
	for command, want := range map[string]string{
		"history eth --full":                  "/taud history " + dir + " --json",
		"history eth --since 12h --until now": "/taud history " + dir + " --since=12h --until=now --json",
		"report eth --since 7d":               "/taud report " + dir + " --since=7d",
		"report eth -o yaml":                  "/taud report " + dir + " --json",
		"trades eth --until 2026-01-02":       "/taud trades " + dir + " --until=2026-01-02 --json",
	} {
		if diff := cmp.Diff([]string{want}, sentToPod(t, command)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", command, diff)
		}
	}
	for _, verb := range []string{"history", "report", "trades"} {
		_, err := execute(t, *withPod(t, quarantined(), nil), verb, "eth", "--since", "night")
		if err == nil || !strings.HasPrefix(err.Error(), "--since: expected an age") {
			t.Errorf("%s: want an error that names --since, got %v", verb, err)
		}
	}
}

// archived runs an agent with an archive that has a base for every ten ticks, and returns its archive's Secret.
func archived(t *testing.T, td *v1alpha1.TauDaemon) (*agenttest.Agent, *corev1.Secret, *archivetest.Store) {
	store := &archivetest.Store{}
	server := httptest.NewServer(store)
	t.Cleanup(server.Close)
	files := t.TempDir()
	path := agentspec.IdentityOf(td).Path()
	a := agenttest.New(t, "oracle: {maxAgeHeld: 0s}")
	a.Price = agenttest.Wave
	a.LedgerOptions = ledger.Options{SegmentBytes: 40_000} // Only durable records can be archived.
	a.Must(archivetest.WriteSecret(files, server.URL))
	a.Must(ledger.UseKey(a.Dir, archivetest.Key(path), nil))
	a.Start()
	defer a.Crash()
	var size uint64
	for range 6 {
		a.Tick(10)
		from := size
		size = a.Ledger.Head().Size
		store.Edit(func(objects map[string][]byte) {
			log := archivetest.Log(a.Ledger, from, size)
			for _, o := range []archivetest.Object{log, archivetest.Base(a.Ledger, size)} {
				objects["prod/"+path+"/"+o.Name] = o.Encode(archivetest.Key(path))
			}
		})
	}
	key, err := a.Ledger.Key()
	a.Must(err)
	td.Status.Ledger = &v1alpha1.LedgerReport{Key: key, Size: int64(size)}
	secret := &corev1.Secret{ObjectMeta: named("store"), Data: map[string][]byte{}}
	for _, key := range credential.ArchiveKeys {
		secret.Data[key], _ = os.ReadFile(filepath.Join(files, key)) // Some keys are optional.
	}
	td.Spec.Ledger.Archive.SecretRef.Name = secret.Name
	return a, secret, store
}

func TestHistoryIsTheSameFromThePodAndFromTheArchive(t *testing.T) {
	td := quarantined()
	a, secret, store := archived(t, td)
	withoutPod := func(td *v1alpha1.TauDaemon) plugin {
		cluster := fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithObjects(td, secret).Build()
		return plugin{client: cluster, namespace: td.Namespace}
	}
	until := a.Clock.Now()
	var requests []int
	for _, since := range []time.Time{until.Add(-time.Hour), until.Add(-10 * time.Second)} {
		period := records.Period{SinceMS: since.UnixMilli(), UntilMS: until.UnixMilli()}
		s, err := story.Read(t.Context(), a.Dir, story.Query{Period: period, Now: time.Now()})
		a.Must(err)
		response, err := json.Marshal(s)
		a.Must(err)
		args := []string{"history", "eth", "--since", since.Format(time.RFC3339), "--until", until.Format(time.RFC3339)}
		want, err := execute(t, *withPod(t, td.DeepCopy(), func(string) string { return string(response) }), args...)
		if err != nil || !strings.HasPrefix(want, "eth, paper") || !strings.Contains(want, "Trades: ") {
			t.Fatalf("want the trades of eth from its pod, got %v and\n%s", err, want)
		}
		before := store.Requests("GET")
		got, err := execute(t, withoutPod(td.DeepCopy()), args...)
		a.Must(err)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the history since %s (-pod +archive):\n%s", since, diff)
		}
		requests = append(requests, store.Requests("GET")-before)
	}
	if requests[1] >= requests[0] {
		t.Errorf("want fewer requests for the shorter period, got %v", requests)
	}

	for want, edit := range map[string]func(*v1alpha1.TauDaemon){
		"and no archive":     func(td *v1alpha1.TauDaemon) { td.Spec.Ledger.Archive.SecretRef.Name = "" },
		`"gone" not found`:   func(td *v1alpha1.TauDaemon) { td.Spec.Ledger.Archive.SecretRef.Name = "gone" },
		"another ledger":     func(td *v1alpha1.TauDaemon) { td.Status.Ledger.Key = "another" },
		"the last 7 records": func(td *v1alpha1.TauDaemon) { td.Status.Ledger.Size += 7 },
	} {
		edited := td.DeepCopy()
		edit(edited)
		out, err := execute(t, withoutPod(edited), "history", "eth")
		if got := fmt.Sprint(out, err); !strings.Contains(got, want) {
			t.Errorf("want %q, got %s", want, got)
		}
	}
}

func TestUsersOwnKeysGoOnlyToAmazonS3(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "own")
	for url, want := range map[string]string{
		"s3://ledgers/prod":                                   "own",
		"https://s3.eu-central-1.amazonaws.com/ledgers":       "own",
		"https://ledgers.s3.us-east-1.amazonaws.com":          "own",
		"https://store.example.com/ledgers":                   "",
		"https://s3.amazonaws.com.example.com/ledgers":        "",
		"https://a.execute-api.us-east-1.amazonaws.com/stage": "",
	} {
		// This only chooses the keys, and makes no request.
		at, err := archiveAccess(&corev1.Secret{Data: map[string][]byte{credential.ArchiveURL: []byte(url)}})
		if at.AccessKeyID != want || (err == nil) != (want != "") {
			t.Errorf("%s: want the key %q, got %q and %v", url, want, at.AccessKeyID, err)
		}
	}
}

func TestStatusNamesAQuarantineForADayAfterItsEnd(t *testing.T) {
	want := status.Row{
		Topic: "quarantine", Text: "the last one ended at 03:12 UTC on 2 Jan (no price); see kubectl tau history eth",
	}
	ended := time.Date(2026, 1, 2, 3, 12, 0, 0, time.UTC)
	td := quarantined()
	td.Status.LastQuarantine = &v1alpha1.LastQuarantine{Cause: "no price", Ended: metav1.NewTime(ended)}
	for _, test := range []struct {
		age            time.Duration
		details, shown bool
	}{{23 * time.Hour, false, true}, {25 * time.Hour, false, false}, {25 * time.Hour, true, true}} {
		rows := clusterRows(&view{TauDaemon: td, details: test.details}, ended.Add(test.age))
		if slices.Contains(rows, want) != test.shown {
			t.Errorf("%+v: the row is %v, and the rows are %v", test, want, rows)
		}
	}
}
