package main

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
)

// notMeasured has the reason for each command and endpoint without a case. An entry covers its subcommands.
var notMeasured = map[string]string{
	"taud download":         "its time is that of the exchange's rate limit",
	"taud allowance":        "it sends one transaction, and waits for the chain",
	"taud resolve":          "it needs an order of unknown status, which the paper venue never has",
	"taud ledger fetch":     "it needs an object store; BenchmarkAuditOfAMonth measures it",
	"taud spec prove":       "its time depends on the states of the specs, and not on the size of an input",
	"GET /unread-responses": "it serves one file of a bounded size, which only a live venue writes",
	"kubectl tau":           "it needs a cluster with running pods, in which it runs the commands of taud",
}

func TestEveryCommandToolAndEndpointIsMeasuredOrExcused(t *testing.T) {
	var names []string
	for _, g := range groups() {
		for _, c := range g.cases {
			if slices.Contains(names, c.name) {
				t.Errorf("two cases are named %q", c.name)
			}
			names = append(names, c.name)
		}
	}
	excuses := slices.Collect(maps.Keys(notMeasured))
	subjects := slices.Concat(commands(t), tools(t), endpoints(t))
	for _, subject := range subjects {
		measured := slices.ContainsFunc(names, func(name string) bool { return covers(name, subject) })
		excused := slices.ContainsFunc(excuses, func(excuse string) bool { return covers(subject, excuse) })
		if measured == excused {
			t.Errorf("%s: expected either a case in cases.go or a reason in notMeasured; has a case: %v, a reason: %v",
				subject, measured, excused)
		}
	}
	for _, excuse := range excuses {
		if !slices.ContainsFunc(subjects, func(subject string) bool { return covers(subject, excuse) }) {
			t.Errorf("notMeasured has %q, which does not exist", excuse)
		}
	}
}

// covers reports whether a name begins with the words of subject.
func covers(name, subject string) bool {
	rest, found := strings.CutPrefix(name, subject)
	return found && (rest == "" || rest[0] == ' ' || rest[0] == '?')
}

// commands returns the headings of the page that is generated from the programs' help.
func commands(t *testing.T) []string {
	return matches(t, regexp.MustCompile(`(?m)^### (.+)$`), "../../../docs/reference/commands.md")
}

func tools(t *testing.T) (names []string) {
	near, far := sdk.NewInMemoryTransports()
	if _, err := mcp.New(mcp.DefaultOptions("test")).Connect(t.Context(), far, nil); err != nil {
		t.Fatal(err)
	}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), near, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	for tool, err := range session.Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, "taud mcp "+tool.Name)
	}
	return names
}

// endpoints returns the patterns with a method that the daemon's source registers.
func endpoints(t *testing.T) []string {
	var files []string
	err := filepath.WalkDir("../../../daemon", func(path string, _ fs.DirEntry, err error) error {
		inTestPackage := strings.Contains(path, "test/") && !strings.Contains(path, "/backtest/")
		if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") && !inTestPackage {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return matches(t, regexp.MustCompile(`\.Handle(?:Func)?\("([A-Z]+ /[\w/-]*)`), files...)
}

// matches returns the first group of each match in the files, and fails if there is none.
func matches(t *testing.T, pattern *regexp.Regexp, files ...string) (found []string) {
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range pattern.FindAllSubmatch(text, -1) {
			found = append(found, string(match[1]))
		}
	}
	if len(found) == 0 {
		t.Fatalf("nothing matches %v", pattern)
	}
	return found
}
