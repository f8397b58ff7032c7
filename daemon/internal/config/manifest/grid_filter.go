package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

var comparison = regexp.MustCompile(`^\s*([^<>=!\s]+)\s*(<=|>=|==|!=|<|>)\s*([^<>=!\s]+)\s*$`)

// accepted has the results of cmp.Compare that satisfy each operator.
var accepted = map[string][]int{"<": {-1}, "<=": {-1, 0}, "==": {0}, "!=": {-1, 1}, ">=": {0, 1}, ">": {1}}

// Keep removes the combinations that fail a condition, such as FAST<SLOW. Each side is a number, or
// a case-insensitive part of exactly one key.
func (g *Grid) Keep(conditions []string) error {
	for _, condition := range conditions {
		if err := g.keep(condition); err != nil {
			return fmt.Errorf("--where %q: %w", condition, err)
		}
	}
	return nil
}

func (g *Grid) keep(condition string) error {
	parts := comparison.FindStringSubmatch(condition)
	if parts == nil {
		return errors.New("expected one comparison such as 'FAST<SLOW', with <, <=, ==, !=, >= or >; " +
			"repeat the flag for more")
	}
	left, leftErr := g.operand(parts[1])
	right, rightErr := g.operand(parts[3])
	if err := cmp.Or(leftErr, rightErr); err != nil {
		return err
	}
	var kept []int
	for i := range g.Len() {
		if settings := g.At(i); slices.Contains(accepted[parts[2]], cmp.Compare(left(settings), right(settings))) {
			kept = append(kept, g.index(i))
		}
	}
	if kept == nil {
		return fmt.Errorf("expected a combination that meets it, found none of %d", g.Len())
	}
	g.kept = kept
	return nil
}

// index maps combination i to its index in the full grid, before Keep removed any.
func (g *Grid) index(i int) int {
	if g.kept == nil {
		return i
	}
	return g.kept[i]
}

// operand returns the value of one side of a condition in a combination.
func (g *Grid) operand(text string) (func([]Setting) fixed.Value, error) {
	if v, err := fixed.Parse(text); err == nil {
		return func([]Setting) fixed.Value { return v }, nil
	}
	steps := func(path string) string {
		return strings.ToLower("." + strings.NewReplacer("[", ".", "]", "").Replace(path) + ".")
	}
	var named []int
	for k, key := range g.keys {
		if strings.Contains(steps(key), steps(text)) {
			named = append(named, k)
		}
	}
	if len(named) != 1 {
		return nil, fmt.Errorf("expected %s to be a number or a part of one key of --set, found it in %d of %v",
			text, len(named), g.keys)
	}
	k := named[0]
	numbers := map[string]fixed.Value{}
	for _, value := range g.values[k] {
		v, err := fixed.Parse(value)
		if err != nil {
			return nil, fmt.Errorf("expected numbers in %s, found %q", g.keys[k], value)
		}
		numbers[value] = v
	}
	return func(settings []Setting) fixed.Value { return numbers[settings[k].Value] }, nil
}
