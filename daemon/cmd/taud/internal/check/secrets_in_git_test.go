package check

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestKeyThatGitWouldCommitIsAWarning(t *testing.T) {
	tier.Program(t, "git")
	defer func(old time.Duration) { gitTime = old }(gitTime)
	gitTime = time.Hour
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	for _, name := range []string{"GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"} { // a hook of git sets them
		t.Setenv(name, "")
		os.Unsetenv(name)
	}
	const ignore = "git init -q; echo secrets/ >.gitignore; "
	for name, c := range map[string]struct{ script, want string }{
		"not ignored":      {"git init -q", "secrets/token is secret, but git would add it"},
		"ignored":          {ignore, ""},
		"ignored too late": {ignore + "git add -f secrets", "secrets/token is secret, but git tracks it"},
		"behind a link": {ignore + "mv secrets/token kept; ln -s ../kept secrets/token",
			"kept is secret, but git would add it"},
		"the ledger's key": {ignore + "echo key >data/ledger.key",
			"data/ledger.key is secret, but git would add it"},
		"a broken repository": {"echo broken >.git", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			script := "mkdir secrets data; echo token >secrets/token; " + c.script
			if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			cfg := config.Config{Resource: &v1alpha1.TauDaemon{}}
			cfg.Paths.LedgerDir = "data"
			cfg.Strategy.HTTPToken = "secrets/token"
			var found string
			for _, w := range Warnings(t.Context(), &agent.Setup{Config: &cfg}) {
				if before, _, _ := strings.Cut(w, ":"); strings.Contains(before, "git") {
					found += before
				}
			}
			if found != c.want {
				t.Errorf("expected %q, found %q", c.want, found)
			}
		})
	}
}
