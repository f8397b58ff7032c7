package host_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// shell runs scripts on this machine, or in a container.
type shell struct {
	t *testing.T
	// enter is the command that enters the container, and prelude runs before each script.
	enter   []string
	prelude string
}

// newShell returns a shell in a new folder $WORK, which every user may read. That folder has the files of
// testdata in agent, and bin/taud. $ROOT is the project's folder.
func newShell(t *testing.T) shell {
	if os.Geteuid() != 0 {
		tier.Missing(t, "root")
	}
	root, err := programs.Root()
	if err != nil {
		t.Fatal(err)
	}
	work, err := os.MkdirTemp("/var/tmp", "taudaemon-host-") // The usual folder may be in memory, or closed.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(work) })
	t.Setenv("ROOT", root)
	t.Setenv("WORK", work)
	s := shell{t: t}
	s.run(`cp -r testdata "$WORK/agent"
		"$ROOT/hack/go" build -ldflags "-s -w" -o "$WORK/bin/" ./daemon/cmd/taud
		chmod -R a+rX "$WORK"`)
	s.prelude = `cd "$WORK"`
	return s
}

func (s shell) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 40*time.Minute) // A build compiles everything.
	defer cancel()
	words := append(s.enter, "bash", "-euo", "pipefail", "-c", s.prelude+"\n"+script)
	out, err := exec.CommandContext(ctx, words[0], words[1:]...).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// run returns the output of a script that must succeed.
func (s shell) run(script string) string {
	s.t.Helper()
	out, err := s.try(script)
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// await repeats a script until its output matches the pattern, for at most 120 s. The script may fail.
func (s shell) await(script, pattern string) {
	s.t.Helper()
	for deadline := time.Now().Add(120 * time.Second); ; time.Sleep(500 * time.Millisecond) {
		out, _ := s.try(script)
		if regexp.MustCompile(pattern).MatchString(out) {
			return
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("%s: want %q within 120 s, got\n%s", script, pattern, out)
		}
	}
}

// printed returns the block of commands in host.md that contains the text.
func printed(t *testing.T, text string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(os.Getenv("ROOT"), "docs/trading/host.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		if strings.Contains(block[1], text) {
			return block[1]
		}
	}
	t.Fatalf("want commands with %q in host.md, got none", text)
	return ""
}

// holds matches the status of an agent that runs, and holds its first position.
const holds = `(?s)Running.*position +1 ETH`
