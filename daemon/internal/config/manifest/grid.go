package manifest

import (
	"fmt"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// maxCombinations bounds a search: each combination is held in memory.
const maxCombinations = 100_000

// Grid holds the values of the --set flags. A search runs every combination of them.
type Grid struct {
	keys   []string
	values [][]string
	kept   []int // the combinations that Keep has left; nil for all
}

// ParseGrid parses flags of the form KEY=VALUES. VALUES is one value, a list such as 10,20,50, or a
// range such as 10..100/10.
func ParseGrid(flags []string) (*Grid, error) {
	g := &Grid{}
	for _, flag := range flags {
		key, text, _ := strings.Cut(flag, "=")
		if key == "" || text == "" {
			return nil, fmt.Errorf("--set: expected KEY=VALUES such as risk.stopLossBps=100..500/100, found %q", flag)
		}
		values, err := parseValues(text)
		if err != nil {
			return nil, fmt.Errorf("--set %s: %w", key, err)
		}
		if slices.Contains(g.keys, key) {
			return nil, fmt.Errorf("--set %s: expected each key once, found it twice", key)
		}
		g.keys = append(g.keys, key)
		g.values = append(g.values, values)
		if g.Len() > maxCombinations {
			return nil, fmt.Errorf("--set: expected at most %d combinations, found more", maxCombinations)
		}
	}
	return g, nil
}

// parseValues splits text at its commas, as the items of a YAML list. Scalars keep their spelling.
func parseValues(text string) (values []string, err error) {
	if from, rest, found := strings.Cut(text, ".."); found && from != "" && !strings.ContainsAny(text, `"'[{,`) {
		return parseRange(from, rest)
	}
	var items []yamlv3.Node
	if !strings.ContainsAny(text[:1], `"'[{`) {
		return strings.Split(text, ","), nil
	} else if err := yamlv3.Unmarshal([]byte("["+text+"]"), &items); err != nil || len(items) == 0 {
		return nil, fmt.Errorf("expected YAML values with commas between them, found %q", text)
	}
	for i := range items {
		value := items[i].Value
		if items[i].Kind != yamlv3.ScalarNode {
			encoded, err := yamlv3.Marshal(&items[i])
			if err != nil {
				return nil, err
			}
			value = strings.TrimSpace(string(encoded))
		}
		values = append(values, value)
	}
	return values, nil
}

func parseRange(from, rest string) (values []string, err error) {
	to, step, _ := strings.Cut(rest, "/")
	var n [3]fixed.Value
	for i, text := range []string{from, to, step} {
		if n[i], err = fixed.Parse(text); err != nil {
			return nil, fmt.Errorf("expected FROM..TO/STEP such as 10..100/10, found %q", from+".."+rest)
		}
	}
	span := n[1] - n[0] // negative on overflow too
	if n[2] <= 0 || n[0] > n[1] || span < 0 || span/n[2] >= maxCombinations {
		return nil, fmt.Errorf("expected FROM..TO/STEP with 1 to %d values, found %q", maxCombinations, from+".."+rest)
	}
	for i := range span/n[2] + 1 {
		values = append(values, (n[0] + i*n[2]).String())
	}
	return values, nil
}

// Len returns the number of combinations. It is 1 without any key.
func (g *Grid) Len() int {
	if g.kept != nil {
		return len(g.kept)
	}
	n := 1
	for _, v := range g.values {
		n *= len(v)
	}
	return n
}

// Varied returns the keys that have several values.
func (g *Grid) Varied() (keys []string) {
	for k, key := range g.keys {
		if len(g.values[k]) > 1 {
			keys = append(keys, key)
		}
	}
	return keys
}

// At returns combination i. The last key varies fastest.
func (g *Grid) At(i int) []Setting {
	all := make([]Setting, len(g.keys))
	for k, place := range g.Places(i) {
		all[k] = Setting{Key: g.keys[k], Value: g.values[k][place]}
	}
	return all
}

// Places returns where each value of combination i stands in the list of its flag, from 0.
func (g *Grid) Places(i int) []int {
	i = g.index(i)
	places := make([]int, len(g.keys))
	for k, v := range slices.Backward(g.values) {
		places[k] = i % len(v)
		i /= len(v)
	}
	return places
}
