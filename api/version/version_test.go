package version

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionOfEachKindOfBuild(t *testing.T) {
	module := func(version, sum string) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version, Sum: sum}}
	}
	for _, c := range []struct {
		name, tag string
		info      *debug.BuildInfo
		want      string
	}{
		{"a release", "v1.2.3-rc.1", module("(devel)", ""), "v1.2.3-rc.1"},
		{"go install", "", module("v1.2.3", "h1:x"), "v1.2.3"},
		{"go install without any tag", "", module("v0.0.0-20270108181140-0a1b2c3d4e5f", "h1:x"),
			"v" + Release + "+source.0a1b2c3d4e5f"},
		{"go install after a tag", "", module("v1.2.4-0.20270108181140-0a1b2c3d4e5f", "h1:x"),
			"v" + Release + "+source.0a1b2c3d4e5f"},
		{"make build", "", module("(devel)", ""), "v" + Release + "+source"},
		{"go build in a clone without tags", "", module("v0.0.0-2027-abc", ""), "v" + Release + "+source"},
		{"no build information", "", nil, "v" + Release + "+source"},
	} {
		if got := of(c.tag, c.info); got != c.want {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}

func TestChartHasTheSameVersion(t *testing.T) {
	chart, err := os.ReadFile("../../charts/taudaemon/Chart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if want := "\nversion: " + Release + "\nappVersion: " + Release + "\n"; !strings.Contains(string(chart), want) {
		t.Errorf("want %q in Chart.yaml, got\n%s", want, chart)
	}
}
