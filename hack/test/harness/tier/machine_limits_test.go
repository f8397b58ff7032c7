package tier_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestPackagesAtOnceFollowTheLimitsOfTheCgroups(t *testing.T) {
	const (
		script   = "../../../machine_limits.sh"
		version1 = "4:memory:/docker/a\n1:cpu,cpuacct:/docker/a\n"
	)
	tier.Reads(t, script)
	type limits = map[string]string
	for name, c := range map[string]struct {
		cgroup string
		limits limits
		want   string
	}{
		"no cgroup":         {"", nil, "8"},
		"no limit":          {"0::/\n", limits{"cpu.max": "max 100000", "memory.max": "max"}, "8"},
		"two processors":    {"0::/\n", limits{"cpu.max": "200000 100000"}, "4"},
		"half a processor":  {"0::/\n", limits{"cpu.max": "50000 100000"}, "2"},
		"4 GiB":             {"0::/\n", limits{"memory.max": "4294967296"}, "3"},
		"1 GiB":             {"0::/\n", limits{"memory.max": "1073741824"}, "1"},
		"a parent's limit":  {"0::/a/b\n", limits{"a/memory.max": "4294967296", "a/b/memory.max": "max"}, "3"},
		"version 1, memory": {version1, limits{"memory/memory.limit_in_bytes": "4294967296"}, "3"},
		"version 1, processors": {version1,
			limits{"cpu/cpu.cfs_quota_us": "300000", "cpu/cpu.cfs_period_us": "100000"}, "6"},
		"version 1, no limit": {version1, limits{
			"cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000",
			"memory/memory.limit_in_bytes": "9223372036854771712",
		}, "8"},
	} {
		host := fstest.MapFS{
			"proc/meminfo":     {Data: []byte("MemTotal: 268435456 kB\n")},
			"proc/self/cgroup": {Data: []byte(c.cgroup)},
		}
		for file, text := range c.limits {
			host["sys/fs/cgroup/"+file] = &fstest.MapFile{Data: []byte(text + "\n")}
		}
		root := t.TempDir()
		if err := os.CopyFS(root, host); err != nil {
			t.Fatal(err)
		}
		shell := exec.CommandContext(t.Context(), tier.Program(t, "bash"), "-euo", "pipefail", "-c",
			"nproc() { echo 64; }; source "+script+"; test_parallelism")
		shell.Env = []string{"PATH=" + os.Getenv("PATH"), "limits_root=" + root}
		if out, err := shell.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != c.want {
			t.Errorf("%s: expected %s packages, found %q, error %v", name, c.want, out, err)
		}
	}
}
