package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/prove"
	"github.com/taudaemon/taudaemon/specs"
)

// FindEdited returns where taud run would look for specs with these flags, and the rule files there.
func FindEdited(a *AgentFlags) (*config.Paths, []v1alpha1.Rule, error) {
	at, err := a.SpecPaths()
	if err != nil {
		return nil, nil, err
	}
	if _, err := os.ReadDir(at.SpecsRoot); err != nil && at.SpecsRoot != "" {
		return nil, nil, err
	}
	files, err := config.ReadRuleFiles(at.SpecsRoot, at.KernelSpec)
	return at, files, err
}

// ReadEdited reads the nine specs. The command examines an edit, so at least one must come from a file,
// unless the command also tries rule files. longHold is as for specfiles.Find.
func ReadEdited(
	warnings io.Writer, at *config.Paths, longHold, triesRules bool,
) (set [prove.SpecCount]core.Spec, err error) {
	files := specfiles.Find(at, longHold)
	for _, warning := range files.Warnings() {
		fmt.Fprintln(warnings, "warning:", warning)
	}
	if files.Bundled() && !triesRules {
		return set, fmt.Errorf("%s: expected kernel.tau or a supporting spec such as %s, found none",
			at.SpecsRoot, specs.EntryAdapter)
	}
	return files.Read()
}
