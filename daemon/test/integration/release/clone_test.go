package release_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// clone is the folder of a copy of the project's current commit.
type clone string

// newClone also sets VERSION to a prerelease of the chart's version, and clears the other variables of
// make release, so that no test publishes with the user's settings.
func newClone(t *testing.T) clone {
	t.Helper()
	tier.Full(t)
	root, err := programs.Root()
	must(t, err)
	for _, name := range strings.Fields("REGISTRY KEY KEYLESS PLAIN_HTTP DOWNLOADS SOURCE MAKEFLAGS") {
		t.Setenv(name, "")
	}
	t.Setenv("ROOT", root)
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	t.Setenv("COSIGN_PASSWORD", "throwaway")
	c := clone(t.TempDir())
	c.run(t, `git clone --quiet --no-tags "$ROOT" . && mkdir bin`)
	t.Setenv("VERSION", "v"+c.run(t, `sed -n 's/^version: //p' charts/taudaemon/Chart.yaml`)+"-test.1")
	return c
}

func (c clone) command(t *testing.T, script string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir = string(c)
	return cmd
}

// run returns the output of a shell script that must succeed.
func (c clone) run(t *testing.T, script string) string {
	t.Helper()
	var problems strings.Builder
	cmd := c.command(t, script)
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s\n%s", script, err, out, &problems)
	}
	return strings.TrimSpace(string(out))
}

// prints checks that a script succeeds and prints each text, in which variables are expanded.
func (c clone) prints(t *testing.T, script string, texts ...string) {
	t.Helper()
	out := c.run(t, script)
	for _, text := range texts {
		if want := os.ExpandEnv(text); !strings.Contains(out, want) {
			t.Errorf("%s: expected %q, found:\n%.2000s", script, want, out)
		}
	}
}

// fails checks that a script fails with a message.
func (c clone) fails(t *testing.T, script, message string) {
	t.Helper()
	if out, err := c.command(t, script).CombinedOutput(); err == nil || !strings.Contains(string(out), message) {
		t.Errorf("%s: expected a failure with %q, found %v:\n%s", script, message, err, out)
	}
}

func (c clone) read(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(string(c), os.ExpandEnv(name)))
	must(t, err)
	return content
}

// useTools puts the pinned cosign, crane and helm into PATH.
func (c clone) useTools(t *testing.T) {
	t.Helper()
	c.run(t, `for tool in cosign crane helm; do ln -s "$(hack/go run ./hack/programs/find $tool)/$tool" bin/; done`)
	t.Setenv("PATH", string(c)+"/bin:"+os.Getenv("PATH"))
}

// startRegistry starts a registry that wants the password "secret", and returns its address.
func startRegistry(t *testing.T) string {
	t.Helper()
	address := port.Free(t)
	cmd := exec.CommandContext(t.Context(), "crane", "registry", "serve", "--address", address)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test kills it.
	deadline := time.Now().Add(time.Minute)
	for exec.CommandContext(t.Context(), "crane", "catalog", address).Run() != nil {
		if time.Now().After(deadline) {
			t.Fatal("the registry did not start within a minute")
		}
	}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal(t *testing.T, what string, want, got any) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}
