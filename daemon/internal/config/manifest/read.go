package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// maxFileBytes bounds what Read reads: a real file has a few KiB, and a ConfigMap holds at most 1
// MiB.
const maxFileBytes = 1 << 20

const kind = "TauDaemon"

// File is the manifest of one agent. It was parsed, but not yet admitted.
type File struct {
	// Machine is the machine that was passed to Read, with its defaults.
	Machine config.Machine

	object map[string]any
	origin agentspec.Origin
	// text is the YAML that was parsed, by lines.
	text []string
	// portfolio lists the agents of the file, if it has several. id is then this agent's entry.
	portfolio []agentspec.Identity
	id        *agentspec.Identity
	// policies are the file's documents of kind RiskPolicy, and admittedPolicy caches their result.
	policies       []*yamlv3.Node
	admittedPolicy *v1alpha1.RiskPolicy
	// accepted holds the groups of settings that have passed the CRD's validation: see groups.
	accepted map[string]bool
	// strayExamples are the lines with an example that YAML drops. They make the rules invalid.
	strayExamples []int
	// strayDocuments is the error for documents whose settings would be ignored. It makes the file invalid.
	strayDocuments error
	// warnings are about the file itself. They join those of the configuration.
	warnings []string
}

// Load reads the file at path, and returns its configuration on machine m.
func Load(path string, m config.Machine) (*config.Config, error) {
	f, err := Read(path, m)
	if err != nil {
		return nil, err
	}
	return f.Config()
}

// LoadToRun is Load for a daemon, which may have a position to guard. If only a rule or a rule file is
// invalid, it returns the configuration without rules, and the error in its field BadRules.
func LoadToRun(path string, m config.Machine) (*config.Config, error) {
	f, err := Read(path, m)
	if err != nil {
		return nil, err
	}
	return f.configToRun()
}

func (f *File) configToRun() (*config.Config, error) {
	c, invalid := f.Config()
	if invalid == nil {
		return c, nil
	}
	without := f.withoutRules()
	without.Machine.SkipRuleFiles = true
	c, err := without.Config()
	if err != nil {
		return nil, invalid
	}
	c.BadRules = invalid
	return c, nil
}

// withoutRules returns a copy of f that lacks spec.risk.rules.
func (f *File) withoutRules() *File {
	without := *f
	without.object = runtime.DeepCopyJSON(f.object)
	without.accepted = nil
	without.strayExamples = nil
	spec, _ := without.object["spec"].(map[string]any)
	risk, _ := spec["risk"].(map[string]any)
	delete(risk, "rules")
	return &without
}

// Read is ReadPortfolio for a file that must have exactly one agent.
func Read(path string, m config.Machine) (*File, error) {
	a, err := ReadPortfolio(path, m)
	if err != nil {
		return nil, err
	}
	return a.Only()
}

// Locate returns m with its defaults, and the identities of the agents in the file at path. It
// skips the CRD's rules. If the file is invalid, it still returns the machine with the error.
func Locate(path string, m config.Machine) (config.Machine, []agentspec.Identity, error) {
	return new(Cache).Locate(path, m)
}

// locateInvalid returns the results of Locate for a file that can't be parsed.
func locateInvalid(path string, m config.Machine, invalid error) (config.Machine, []agentspec.Identity, error) {
	dir, unknown := filepath.Abs(filepath.Dir(path))
	m.DataDir = cmp.Or(m.DataDir, tomlDataDir(path, dir))
	return m.WithDefaults(dir), nil, errors.Join(invalid, unknown)
}

func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: expected a manifest, found none (%w): %s", path, errors.Unwrap(err),
			otherFile(path))
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s: expected a manifest, found a folder or a special file", path)
	}
	return usertext.ReadFile(path, maxFileBytes)
}

// parseDocument makes n the file's object.
func (f *File) parseDocument(n *yamlv3.Node) error {
	var problems agentspec.Problems
	f.index("", n, &problems)
	if err := problems.Err(f.origin); err != nil {
		return err
	}
	value, err := decode(n)
	if err != nil {
		return f.syntaxError(err)
	}
	f.object, _ = value.(map[string]any)
	return nil
}

// index records the line of every field below n, and reports duplicate keys and misread values.
func (f *File) index(path string, n *yamlv3.Node, p *agentspec.Problems) {
	if problem := f.misread(path, n); problem != "" {
		p.Add(path, "%s", problem)
	}
	for i, child := range n.Content {
		switch {
		case n.Kind == yamlv3.SequenceNode:
			at := fmt.Sprintf("%s[%d]", path, i)
			f.origin.Lines[at] = child.Line
			f.index(at, child, p)
		case i%2 == 0 && invisibleIn(child.Value) != "":
			message := cmp.Or(invisibleIn(f.line(child.Line)), invisibleIn(child.Value))
			*p = append(*p, &agentspec.Error{Line: child.Line, Message: message})
		case i%2 == 0:
			at := strings.TrimPrefix(path+"."+child.Value, ".")
			if first, seen := f.origin.Lines[at]; seen {
				*p = append(*p, &agentspec.Error{
					Line:    child.Line,
					Path:    at,
					Message: fmt.Sprintf("duplicate key, first set on line %d", first),
				})
				continue
			}
			f.origin.Lines[at] = child.Line
			f.index(at, n.Content[i+1], p)
		}
	}
}

// line returns the line with that number, or "".
func (f *File) line(number int) string {
	if number < 1 || number > len(f.text) {
		return ""
	}
	return f.text[number-1]
}

// decode returns a node's value as kubectl would send it. kubectl's parser implements YAML 1.1, in
// which an unquoted "on" is a boolean, but it reports no lines.
func decode(n *yamlv3.Node) (value any, err error) {
	text, err := yamlv3.Marshal(n)
	if err != nil {
		return nil, err
	}
	if text, err = yaml.YAMLToJSON(text); err != nil {
		return nil, err
	}
	err = kjson.Unmarshal(text, &value)
	return value, err
}

// Config admits the manifest with the settings applied, and returns its configuration. The error
// joins one *agentspec.Error for each problem. It is not safe for concurrent use.
//
// The CRD's rules take about a millisecond to evaluate. So that a search does not pay that for
// every combination, they are skipped if each independent group of settings has passed them in an
// earlier call. The checks of package agentspec always run.
func (f *File) Config(settings ...Setting) (*config.Config, error) {
	if f.strayDocuments != nil {
		return nil, f.strayDocuments
	}
	edited := *f
	edited.object = runtime.DeepCopyJSON(f.object)
	var problems agentspec.Problems
	if len(settings) > 0 {
		edited.apply(settings, &problems)
	}
	all := groups(settings)
	isNew := len(settings) == 0 || slices.ContainsFunc(all, func(group string) bool { return !f.accepted[group] })
	td, err := edited.admit(isNew, problems)
	if err != nil {
		return nil, err
	}
	if f.accepted == nil {
		f.accepted = map[string]bool{}
	}
	for _, group := range all {
		f.accepted[group] = true
	}
	c, err := config.New(td, edited.Machine, edited.origin)
	if len(td.Spec.Risk.Rules) > 0 {
		err = errors.Join(f.checkStrayExamples(), err)
	}
	if err != nil {
		return nil, err
	}
	c.Portfolio = f.portfolio
	c.Policy, c.BadPolicy = f.policy()
	c.Warnings = slices.Concat(c.Warnings, f.warnings, c.PolicyWarnings())
	return c, nil
}

// Unvalidated returns the resource with its defaults, but skips the CRD's rules, which are
// expensive to compile. Use it to describe a daemon that is already running, never to start one.
func (f *File) Unvalidated() (*v1alpha1.TauDaemon, error) {
	edited := *f
	edited.object = runtime.DeepCopyJSON(f.object)
	return edited.admit(false, nil)
}

// Defaults returns the configuration of a manifest that sets only what is required.
func Defaults() *config.Config {
	f := &File{object: map[string]any{"spec": map[string]any{"economics": map[string]any{"tradeQuantity": "1"}}}}
	td, err := f.Unvalidated()
	must(err)
	c, err := config.New(td, f.Machine.WithDefaults(""), f.origin)
	must(err)
	return c
}

// admit fills in the defaults of f's object, validates it if asked to, and decodes it.
func (f *File) admit(validated bool, problems agentspec.Problems) (*v1alpha1.TauDaemon, error) {
	switch {
	case f.Machine.Admitted:
	case validated:
		tauDaemons.admit(f.object, &problems)
	default:
		tauDaemons.setDefaults(f.object, &problems)
	}
	if err := problems.Err(f.origin); err != nil {
		return nil, err
	}
	td := &v1alpha1.TauDaemon{}
	if err := convert(f.object, td); err != nil {
		return nil, &agentspec.Error{File: f.origin.File, Message: err.Error()}
	}
	return td, nil
}

// convert decodes an object into its Go type. It goes through JSON, as a client does, because the
// unstructured converter ignores that a Decimal may be a number.
func convert(object map[string]any, into any) error {
	text, err := kjson.Marshal(object)
	if err != nil {
		return err
	}
	return v1alpha1.UnmarshalStrict(text, into)
}

// otherFile says what to do about a missing manifest. It names a file of the original daemon that is there.
func otherFile(missing string) string {
	dir := filepath.Dir(missing)
	names, _ := fs.Glob(os.DirFS(dir), "*.toml") // The pattern is valid.
	for _, name := range names {
		file := filepath.Join(dir, name)
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			continue
		}
		text, _ := usertext.ReadFile(file, maxFileBytes) // A file that can't be read has no keys.
		if len(tomlOrigin(file, text).Lines) > 1 {
			return "to run the original daemon's file, add --config " + suggest.Quote(file)
		}
	}
	return "taud init writes one, and --config names another"
}
