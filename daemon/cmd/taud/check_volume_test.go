package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckEstimatesWhenTheVolumeIsFull(t *testing.T) {
	used := t.TempDir()
	put(t, filepath.Join(used, "test", "paper", "ledger"), "LOCK", "")
	const fast = "tick: {interval: 250ms}\n"
	for name, c := range map[string]struct {
		spec, want string
		flags      []string
	}{
		"fast ticks": {
			spec: fast,
			want: "ledger          grows by about 54 MiB a day, estimated at 165 bytes a record; " +
				"unless you set ledger.retention, it fills a volume of 10Gi in about 190 days\n",
		},
		"slow ticks": {spec: "tick: {interval: 1m}", want: "in more than 100 years\n"},
		"a larger volume": {
			spec: fast + "ledger: {volume: {size: 100Gi}}",
			want: "a volume of 100Gi in about 5 years\n",
		},
		"a short retention": {
			spec: fast + "ledger: {retention: 90d}",
			want: "retention keeps about 4.8 GiB, which fits in a volume of 10Gi\n",
		},
		"a long retention": {
			spec: fast + "ledger: {retention: 8760h}",
			want: "in about 190 days, before retention deletes anything\n",
		},
		"a folder that exists": {spec: fast, flags: []string{"--data-dir", used}, want: " free on its disk in "},
	} {
		t.Run(name, func(t *testing.T) {
			code, stdout, stderr := runCLI(t,
				append([]string{"check", "--config", filepath.Join(folder(t, c.spec), "agent.yaml")}, c.flags...)...)
			if code != 0 || !strings.Contains(stdout, c.want) {
				t.Errorf("expected %q, found exit %d, %s%s", c.want, code, stdout, stderr)
			}
		})
	}
}
