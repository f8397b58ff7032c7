package check

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// gitTime bounds all calls of git together, because the daemon's first tick waits for them. Only tests
// change it.
var gitTime = 2 * time.Second

// gitWarnings returns a warning for each credential, and for the ledger's key, that git would commit.
func gitWarnings(ctx context.Context, c *config.Config) []string {
	files := []string{filepath.Join(c.Paths.LedgerDir, "ledger.key")}
	for _, each := range c.Credentials() {
		files = append(files, string(each.File))
	}
	slices.Sort(files)
	ctx, cancel := context.WithTimeout(ctx, gitTime)
	defer cancel()
	all, _ := bounded.Do("git", gitTime, func() (found []string, _ error) { // a folder that hangs is reported elsewhere
		for _, file := range slices.Compact(files) {
			if warning := gitWarning(ctx, file); warning != "" {
				found = append(found, warning)
			}
		}
		return found, nil
	})
	return all
}

// gitWarning returns a warning if git tracks a secret file, or does not ignore it. It returns "" if
// there is no such file, no repository or no git.
func gitWarning(ctx context.Context, file string) string {
	target, err := filepath.EvalSymlinks(file) // of a link, git stores only the path
	if err != nil || !inRepository(target) {
		return ""
	}
	lists := func(options ...string) bool {
		// A repository's fsmonitor is a program that git would run.
		args := slices.Concat([]string{"-c", "core.fsmonitor=false", "--literal-pathspecs", "ls-files"}, options)
		cmd := exec.CommandContext(ctx, "git", append(args, "--", filepath.Base(target))...)
		cmd.Dir = filepath.Dir(target)
		out, err := cmd.Output()
		return err == nil && len(out) > 0
	}
	switch {
	case lists("--cached"):
		return fmt.Sprintf("%s is secret, but git tracks it: run git rm --cached on it, add its folder to .gitignore, "+
			"and replace it if it was ever pushed", target)
	case lists("--others", "--exclude-standard"):
		return fmt.Sprintf("%s is secret, but git would add it: add its folder to .gitignore", target)
	}
	return ""
}

// inRepository reports whether a folder above the file has a .git. Elsewhere git is not run: on a Mac
// without it, the command opens an installer.
func inRepository(file string) bool {
	path, err := filepath.Abs(file)
	for err == nil && path != filepath.Dir(path) {
		path = filepath.Dir(path)
		if _, err := os.Lstat(filepath.Join(path, ".git")); err == nil {
			return true
		}
	}
	return false
}
