package specfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/specs"
)

// Set says where each of the nine specs comes from.
type Set struct {
	// Paths has the file of each spec, or "" for a bundled one.
	Paths [contract.Count]string
	// dir is the user's folder, or "". bundledKernel is the kernel's path in specs.FS.
	dir, bundledKernel string
}

// Find finds the specs in the folder at.SpecsRoot. Any that the folder lacks is a bundled one.
//
// The kernel is at.KernelSpec, or else kernel.tau. Without either, it is the file with the name of the bundled
// kernel, as in a copy of the project's folder specs. longHold chooses that name: a user's strategy needs the
// kernel that can hold for long.
func Find(at *config.Paths, longHold bool) *Set {
	f := &Set{dir: at.SpecsRoot, bundledKernel: specs.KernelV35}
	if longHold {
		f.bundledKernel = specs.KernelLongHold
	}
	for id := range contract.Supporting {
		f.Paths[id] = f.first(id.File())
	}
	f.Paths[contract.Kernel] = at.KernelSpec
	if at.KernelSpec == "" {
		f.Paths[contract.Kernel] = f.first("kernel.tau", f.bundledKernel, path.Base(f.bundledKernel))
	}
	return f
}

// Of is [Find] for an agent.
func Of(c *config.Config) *Set { return Find(&c.Paths, c.Strategy.Kind() != "") }

// first returns the path of the first of these files that the folder has, or "".
func (f *Set) first(names ...string) string {
	for _, name := range names {
		// Lstat finds a broken link, so that it causes an error instead of counting as an absent file.
		file := filepath.Join(f.dir, name)
		if _, err := os.Lstat(file); f.dir != "" && !errors.Is(err, fs.ErrNotExist) {
			return file
		}
	}
	return ""
}

// Bundled reports whether no spec comes from a file.
func (f *Set) Bundled() bool { return f.Paths == [contract.Count]string{} }

// readTexts reads the nine specs.
func (f *Set) readTexts() ([contract.Count]core.Spec, error) {
	supporting := func(name string) ([]byte, error) {
		if file := f.first(name); file != "" {
			return config.ReadTauFile(file)
		}
		return specs.FS.ReadFile(name)
	}
	if kernel := f.Paths[contract.Kernel]; kernel != "" {
		return engine.ReadTexts(supporting, config.ReadTauFile, kernel)
	}
	return engine.ReadTexts(supporting, specs.FS.ReadFile, f.bundledKernel)
}

// Warnings names each .tau file that is not used, down to three levels below the folder. A copy of a bundled
// spec needs no warning, because no edit is lost with it. It also names the outputs without an effect.
func (f *Set) Warnings() (all []string) {
	all = f.unreadOutputs()
	if f.dir == "" {
		return all
	}
	var names []string
	for depth := range 4 {
		found, _ := fs.Glob(os.DirFS(f.dir), strings.Repeat("*/", depth)+"*.tau") // The pattern is valid.
		names = append(names, found...)
	}
	bundled := slices.Collect(maps.Values(specs.Bundled()))
	var unused, misplacedRules []string
	for _, name := range names {
		file := filepath.Join(f.dir, name)
		// A mounted ConfigMap has each file again in a hidden folder.
		if strings.HasPrefix(name, ".") || f.uses(file) {
			continue
		}
		text, err := config.ReadTauFile(file)
		isRule := agentspec.IsRuleFile(path.Base(name), string(text))
		switch {
		case err != nil, !isRule && !slices.Contains(bundled, string(text)):
			unused = append(unused, name)
		case isRule && path.Dir(name) != ".": // Its owner relies on it, so it must not get lost among other files.
			misplacedRules = append(misplacedRules,
				fmt.Sprintf("%s is not used: put a rule file directly into %s", file, f.dir))
		}
	}
	return slices.Concat(all, misplacedRules, f.unusedWarnings(unused), f.misnamed())
}

// unusedWarnings returns a warning for each of a few unused files, which may be mistakes. More files are a
// collection, as in the original daemon's folder, and get one line.
func (f *Set) unusedWarnings(names []string) (all []string) {
	const few = 3
	if len(names) > few {
		return []string{fmt.Sprintf("%d .tau files in %s are not used, such as %s: %s",
			len(names), f.dir, names[0], f.remedy(""))}
	}
	for _, name := range names {
		all = append(all, fmt.Sprintf("%s is not used: %s", filepath.Join(f.dir, name), f.remedy(path.Base(name))))
	}
	return all
}

var declaresOutput = regexp.MustCompile(`(?m)^\w+\s*:.*:=\s*out\s+file`)

// misnamed warns of each spec or rule in the folder that lacks the ending .tau, as when an editor has
// appended .txt. Other endings, such as .bak, show that the file is not meant to be used.
func (f *Set) misnamed() (all []string) {
	entries, _ := os.ReadDir(f.dir) // Reading the rule files reports this error.
	for _, entry := range entries {
		ending := path.Ext(entry.Name())
		if ending == ".tau" || !slices.Contains([]string{"", ".tau", ".txt"}, strings.ToLower(ending)) {
			continue
		}
		file := filepath.Join(f.dir, entry.Name())
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			continue
		}
		if text, _ := config.ReadTauFile(file); declaresOutput.Match(text) && !f.uses(file) {
			all = append(all, file+" is not used: its name must end in .tau")
		}
	}
	return all
}

// remedy says how the file with this base name would be used.
func (f *Set) remedy(name string) string {
	isKernel := name == path.Base(specs.KernelV35) || name == path.Base(specs.KernelLongHold)
	if isKernel && name != path.Base(f.bundledKernel) {
		return fmt.Sprintf("an agent with a strategy runs %s, and one without runs %s; --config names the agent",
			path.Base(specs.KernelLongHold), path.Base(specs.KernelV35))
	}
	return fmt.Sprintf("put each spec directly into %s, a kernel as kernel.tau, and any other under the name of "+
		"the bundled one, such as %s; a further file there is a rule if it has the output ofire",
		f.dir, specs.EntryAdapter)
}

func (f *Set) uses(file string) bool {
	info, err := os.Stat(file)
	return err == nil && slices.ContainsFunc(f.Paths[:], func(used string) bool {
		other, err := os.Stat(used)
		return err == nil && os.SameFile(info, other)
	})
}
