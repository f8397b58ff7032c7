package manifest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Setting overrides one field of the spec.
type Setting struct {
	// Key is a path in the spec, such as risk.stopLossBps or strategy.program.command[2]. An item
	// that has a name can be selected by it, as in strategy.program.env[FAST].value.
	Key string
	// Value is taken literally if the field is a string, so an amount never passes through a float.
	// Otherwise it is YAML. "null" removes the field.
	Value string
}

// apply applies the settings, after which the manifest no longer counts as admitted. It changes f's
// object in place, and copies whatever else it changes.
func (f *File) apply(settings []Setting, p *agentspec.Problems) {
	object := f.object
	m := &f.Machine
	o := &f.origin
	o.Lines = maps.Clone(o.Lines)
	m.Admitted = false
	dropOtherUnits(object, settings)
	dropOutdatedExamples(object, settings)
	for _, s := range settings {
		path := "spec." + strings.TrimPrefix(s.Key, "spec.")
		if _, err := set(object, tauDaemons.structural(),
			strings.Split(strings.ReplaceAll(path, "[", ".["), "."), s.Value); err != nil {
			p.Add("--set "+s.Key, "%v", err)
		}
		o.Lines[path] = -1 // the value is on no line of the file
	}
}

// otherUnit pairs the fields of spec.risk that give the same limit as a duration and in ticks.
var otherUnit = map[string]string{
	"risk.cooldown":         "cooldownTicks",
	"risk.cooldownTicks":    "cooldown",
	"risk.maxHoldingTime":   "maxPositionTicks",
	"risk.maxPositionTicks": "maxHoldingTime",
}

// dropOtherUnits lets a setting override a limit that the manifest gives in the other unit.
func dropOtherUnits(object map[string]any, settings []Setting) {
	spec, _ := object["spec"].(map[string]any)
	risk, _ := spec["risk"].(map[string]any)
	for _, s := range settings {
		if other, found := otherUnit[strings.TrimPrefix(s.Key, "spec.")]; found {
			delete(risk, other)
		}
	}
}

// dropOutdatedExamples removes the examples of each rule that a setting changes. They describe the
// rule as it is written, so a search over its pause would fail them for every other value.
func dropOutdatedExamples(object map[string]any, settings []Setting) {
	spec, _ := object["spec"].(map[string]any)
	risk, _ := spec["risk"].(map[string]any)
	list, _ := risk["rules"].([]any)
	for _, s := range settings {
		rest, isRule := strings.CutPrefix(strings.TrimPrefix(s.Key, "spec."), "risk.rules[")
		key, _, _ := strings.Cut(rest, "]")
		i := indexOf(list, key)
		if !isRule || i < 0 || i >= len(list) {
			continue
		}
		rule, _ := list[i].(map[string]any)
		for _, field := range []string{"when", "tau"} {
			if text, ok := rule[field].(string); ok {
				rule[field] = rules.WithoutExamples(text)
			}
		}
	}
}

// groups splits settings into groups that the CRD's rules can validate independently, and returns a
// cache key for each. A numeric setting that no rule reads forms its own group. All others form
// one group.
func groups(settings []Setting) (keys []string) {
	var related []Setting
	for _, s := range settings {
		name, _, _ := strings.Cut(s.Key[strings.LastIndexByte(s.Key, '.')+1:], "[")
		rules := ruleText()
		if strings.HasSuffix(s.Key, "]") { // The list exists already, so its element can't change this result.
			rules = strings.ReplaceAll(rules, "has(self."+name+")", "")
		}
		if _, err := fixed.Parse(s.Value); err == nil && !strings.Contains(rules, "."+name) {
			keys = append(keys, fmt.Sprintf("%q", s))
		} else {
			related = append(related, s)
		}
	}
	return append(keys, fmt.Sprintf("%q", related))
}

// set returns parent with the value at path replaced. s is the schema of parent.
func set(parent any, s *schema.Structural, path []string, value string) (_ any, err error) {
	if len(path) == 0 {
		return parseValue(s, value)
	}
	step := path[0]
	if s.Items != nil {
		list, _ := parent.([]any)
		i := indexOf(list, strings.Trim(step, "[]"))
		if i < 0 || i >= len(list) {
			return parent, fmt.Errorf("expected an item's name or an index into a list of length %d, found %s",
				len(list), step)
		}
		list[i], err = set(list[i], s.Items, path[1:], value)
		return list, err
	}
	child := fieldOf(s, step)
	if child == nil && len(s.Properties) == 0 {
		return parent, fmt.Errorf("expected the path to end before %q", step)
	}
	if child == nil {
		return parent, fmt.Errorf("unknown field %q; %s", step, tauDaemons.fieldHint(step, s))
	}
	object, ok := parent.(map[string]any)
	if !ok {
		object = map[string]any{}
	}
	object[step], err = set(object[step], child, path[1:], value)
	return object, err
}

// indexOf returns the list index that key selects. key is a number or an item's name. An unknown
// name gives -1.
func indexOf(list []any, key string) int {
	if i, err := strconv.Atoi(key); err == nil {
		return i
	}
	return slices.IndexFunc(list, func(item any) bool {
		object, _ := item.(map[string]any)
		return object["name"] == key
	})
}

func parseValue(s *schema.Structural, text string) (any, error) {
	if (s.Type == "string" || s.XIntOrString) && text != "null" {
		return text, nil
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil { // YAML would read 050 as octal
		return n, nil
	}
	var n yamlv3.Node
	if yamlv3.Unmarshal([]byte(text), &n) != nil {
		return nil, fmt.Errorf("expected a YAML value, found %q", text)
	}
	if n.IsZero() { // a stray comma must not remove a limit
		return nil, fmt.Errorf("expected a value, or null to remove the field, found %q", text)
	}
	return decode(&n)
}
