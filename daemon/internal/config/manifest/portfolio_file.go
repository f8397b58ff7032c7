package manifest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// Portfolio is a file with one TauDaemon or more, as YAML documents or as the items of a List.
type Portfolio struct {
	// Agents are in the order of the file. There is at least one.
	Agents []*File
	// Text is the file as it was read, without those tables of a TOML file that may hold keys.
	Text []byte
}

// ReadPortfolio parses the file at path. A name that ends in .toml is read as the mission's TOML. It
// fails if two of the agents can't be in one portfolio: see [agentspec.Identity.Conflict].
func ReadPortfolio(path string, m config.Machine) (*Portfolio, error) {
	text, err := readFile(path)
	if err != nil {
		return nil, err
	}
	return parsePortfolio(path, text, m)
}

func isTOML(path string) bool { return strings.EqualFold(filepath.Ext(path), ".toml") }

// parsePortfolio is ReadPortfolio for a text that has been read.
func parsePortfolio(path string, text []byte, m config.Machine) (*Portfolio, error) {
	dir, err := filepath.Abs(cmp.Or(m.Dir, filepath.Dir(path)))
	if err != nil {
		return nil, err
	}
	whole := &File{Machine: m, origin: agentspec.Origin{File: path, Lines: map[string]int{}}}
	a := &Portfolio{Agents: []*File{whole}, Text: text}
	if isTOML(path) {
		err = whole.parseTOML(text, dir)
		a.Text = withoutUnusedTables(text)
	} else {
		a.Agents, err = whole.parseYAML(text)
	}
	if err != nil {
		return nil, err
	}
	for _, f := range a.Agents {
		f.Machine = f.Machine.WithDefaults(dir)
	}
	if err := a.join(); err != nil {
		return nil, err
	}
	return a, nil
}

// Configs returns the configuration of each agent, as File.Config does. A mistake in a part that
// several agents share is reported once.
func (p *Portfolio) Configs(settings ...Setting) ([]*config.Config, error) {
	return p.configs(func(f *File) (*config.Config, error) { return f.Config(settings...) })
}

// ConfigsToRun is Configs for a daemon: see [LoadToRun].
func (p *Portfolio) ConfigsToRun() ([]*config.Config, error) {
	return p.configs((*File).configToRun)
}

// configs loads each agent, and fails if only some of them have loss limits. A YAML merge is
// shallow, so a market that gets its own stop would otherwise lose its limits unnoticed.
func (p *Portfolio) configs(load func(*File) (*config.Config, error)) ([]*config.Config, error) {
	all, err := each(p.Agents, load)
	limited := slices.IndexFunc(all, func(c *config.Config) bool { return c.Params.Budget.IsSet() })
	unlimited := slices.IndexFunc(all, func(c *config.Config) bool { return !c.Params.Budget.IsSet() })
	if limited < 0 || unlimited < 0 {
		return all, err
	}
	var problems agentspec.Problems
	problems.Add("spec.risk", "%s has no loss limits, but %s has. A market's own risk block replaces the whole "+
		"inherited block, so repeat maxLossPerDay, maxTotalLoss and the other settings in it",
		all[unlimited].Resource.Name, all[limited].Resource.Name)
	return nil, problems.Err(p.Agents[unlimited].origin)
}

// Select returns the portfolio with only the agent that selector names: see
// [agentspec.Identity.Matches]. An empty selector names all.
func (p *Portfolio) Select(selector string) (*Portfolio, error) {
	if selector == "" {
		return p, nil
	}
	var names []string
	for _, f := range p.Agents {
		id, err := f.identity()
		if err != nil {
			return nil, err
		}
		if id.Matches(selector) {
			return &Portfolio{Agents: []*File{f}, Text: p.Text}, nil
		}
		names = append(names, id.Name)
	}
	return nil, fmt.Errorf("--agent: expected the name or the market of an agent in %s (%s), found %q",
		p.Agents[0].origin.File, strings.Join(names, ", "), selector)
}

// Only returns the portfolio's agent, or an error if it has several.
func (p *Portfolio) Only() (*File, error) {
	first := p.Agents[0]
	if len(p.Agents) > 1 {
		return nil, fmt.Errorf("%s: expected one agent, found %d; name one, as in --agent %s",
			first.origin.File, len(p.Agents), first.Identity().Name)
	}
	return first, nil
}

// join gives each agent the identities of all the portfolio's agents, and returns any conflicts
// between them.
func (p *Portfolio) join() error {
	if len(p.Agents) == 1 {
		return nil
	}
	ids, err := each(p.Agents, (*File).identity)
	var conflicts agentspec.ErrorList
	conflicts.Add(err)
	for i, id := range ids {
		p.Agents[i].portfolio = ids
		p.Agents[i].id = &ids[i]
		var problems agentspec.Problems
		if id.Market == "" {
			problems.Add("spec.market", "is required in a file with several agents")
		}
		for _, earlier := range ids[:i] {
			if conflict := id.Conflict(earlier); conflict != nil && len(problems) == 0 && earlier.Market != "" {
				problems = append(problems, conflict)
			}
		}
		conflicts.Add(problems.Err(p.Agents[i].origin))
	}
	return conflicts.Err()
}

// Identity returns the agent's name, mode and market. It is zero if they are invalid, which
// ReadPortfolio rules out for a file with several agents.
func (f *File) Identity() agentspec.Identity {
	id, _ := f.identity() // Config reports the error.
	return id
}

// identity ignores the rules, because an agent with an invalid rule must still be found and started
// to guard its position.
func (f *File) identity() (agentspec.Identity, error) {
	if f.id != nil {
		return *f.id, nil
	}
	own := *f // Config changes its receiver, which a Cache may share.
	own.accepted = nil
	td, err := f.withoutRules().Unvalidated()
	if err != nil {
		_, explained := own.Config() // Only the full validation says what to write instead.
		return agentspec.Identity{}, cmp.Or(explained, err)
	}
	id, ok := agentspec.ParseIdentity(agentspec.IdentityOf(td).Path())
	knownMode := slices.Contains([]v1alpha1.Mode{"", v1alpha1.ModePaper, v1alpha1.ModeLive}, td.Spec.Mode)
	if !ok || !knownMode {
		_, err := own.Config()
		return id, cmp.Or(err, fmt.Errorf("%s: metadata.name, spec.mode or spec.market is invalid", f.origin.File))
	}
	return id, nil
}

// parseYAML returns a copy of f for each TauDaemon in the text. Its errors never quote a file that
// is no manifest, because that file may be a key.
func (f *File) parseYAML(text []byte) ([]*File, error) {
	all, err := f.resources(text)
	if err != nil {
		return nil, err
	}
	f.text = strings.Split(string(text), "\n")
	f.strayExamples = strayExamples(string(text))
	var found []*yamlv3.Node
	var stray agentspec.Problems
	for _, resource := range all {
		name := member(resource, "kind")
		meant := spelling.Closest(name.Value, []string{kind, policyKind})
		if name.IsZero() && !member(resource, "spec").IsZero() {
			meant = kind
		}
		switch {
		case name.Value == kind:
			found = append(found, resource)
		case name.Value == policyKind:
			f.policies = append(f.policies, resource)
		case meant != "":
			return nil, &agentspec.Error{
				File:    f.origin.File,
				Line:    cmp.Or(name.Line, resource.Line),
				Path:    "kind",
				Message: "must be " + meant + got(name.Value),
			}
		default:
			if problem := strayDocument(resource); problem != nil {
				stray = append(stray, problem)
			}
		}
	}
	f.strayDocuments = stray.Err(f.origin)
	if len(found) == 0 {
		return nil, &agentspec.Error{
			File:    f.origin.File,
			Message: fmt.Sprintf("expected one YAML document of kind %s, found 0", kind),
		}
	}
	return each(found, func(n *yamlv3.Node) (*File, error) {
		agent := *f
		agent.origin.Lines = map[string]int{}
		return &agent, agent.parseDocument(n)
	})
}

// resources returns the documents of a text, with each List replaced by its items.
func (f *File) resources(text []byte) (all []*yamlv3.Node, err error) {
	parsed, err := documents(text)
	if err != nil {
		e := f.syntaxError(err)
		e.Line = failingLine(text, err)
		blameInvisible(e, text)
		return nil, e
	}
	aliases := expander{file: f.origin.File}
	for _, document := range parsed {
		aliases.firstLine = document.Line
		document, err := aliases.expand(document, 0)
		if err != nil {
			return nil, err
		}
		if member(document, "kind").Value != "List" {
			all = append(all, document)
			continue
		}
		if err := f.checkList(document); err != nil {
			return nil, err
		}
		all = append(all, member(document, "items").Content...)
	}
	return all, nil
}

// checkList reports the parts of a List that would be ignored.
func (f *File) checkList(list *yamlv3.Node) error {
	var problems agentspec.Problems
	add := func(at *yamlv3.Node, path, message string) {
		problems = append(problems, &agentspec.Error{Line: at.Line, Path: path, Message: message})
	}
	for pair := range slices.Chunk(list.Content, 2) {
		key := pair[0].Value
		known := slices.Contains([]string{"apiVersion", "kind", "metadata", "items"}, key)
		if !known || member(list, key) != pair[1] {
			add(pair[0], key, "a List has only apiVersion, kind, metadata and items, each once")
		}
	}
	for i, item := range member(list, "items").Content {
		if name := member(item, "kind").Value; name == "" || name == "List" {
			add(item, fmt.Sprintf("items[%d].kind", i), "must name a resource such as "+kind+got(name))
		}
	}
	return problems.Err(f.origin)
}

// each returns the result of f for every input, or else their problems, as [agentspec.ErrorList] joins them.
func each[In, Out any](inputs []In, f func(In) (Out, error)) (results []Out, _ error) {
	var problems agentspec.ErrorList
	for _, input := range inputs {
		result, err := f(input)
		results = append(results, result)
		problems.Add(err)
		if problems.Full() {
			break
		}
	}
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return results, nil
}
