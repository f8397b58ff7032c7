package manifest

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// shapeCheck reports unknown fields, and values of the wrong type or outside their enum or range.
// The API server's packages find these too, but word them for programmers, and add the errors that
// follow from them.
type shapeCheck struct {
	definition
	problems *agentspec.Problems
	// malformed is set by a problem that would make the CRD's rules misjudge other fields.
	malformed bool
}

func (c *shapeCheck) resource(object map[string]any) {
	own := maps.Clone(object)
	for _, name := range []string{"apiVersion", "kind", "metadata", "status"} {
		delete(own, name)
	}
	c.value("", own, c.structural())
}

func (c *shapeCheck) value(path string, value any, s *schema.Structural) {
	if c.hasEnough() {
		return
	}
	if problem := mismatch(path, value, s); problem != "" {
		c.problems.Add(path, "%s", problem)
		c.malformed = true
		return
	}
	switch value := value.(type) {
	case int64:
		if problem := outOfRange(value, s); problem != "" {
			c.problems.Add(path, "%s", problem)
		}
	case []any:
		for i, item := range value {
			c.value(fmt.Sprintf("%s[%d]", path, i), item, s.Items)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			if c.hasEnough() {
				return
			}
			child := value[name]
			at := strings.TrimPrefix(path+"."+name, ".")
			switch field := fieldOf(s, name); {
			case field == nil && !s.XPreserveUnknownFields:
				c.problems.Add(at, "unknown field; %s", c.fieldHint(name, s))
				c.malformed = true
			case field != nil && child != nil: // null is the same as absent
				c.value(at, child, field)
			}
		}
	}
}

// hasEnough reports whether a further problem would not be shown. The search for a hint is slow.
func (c *shapeCheck) hasEnough() bool { return c.malformed && len(*c.problems) > agentspec.MaxErrors }

// fieldOf returns the schema of a field of an object, or nil if it has no such field.
func fieldOf(object *schema.Structural, name string) *schema.Structural {
	if more := object.AdditionalProperties; more != nil {
		return more.Structural
	}
	if field, known := object.Properties[name]; known {
		return &field
	}
	return nil
}

// fieldHint suggests a correction for an unknown field name. It also looks in other objects,
// because indentation is easy to get wrong.
func (d definition) fieldHint(name string, object *schema.Structural) string {
	if name == "valueFrom" { // "did you mean value?" would put a key into the manifest
		return "a strategy gets no Secret: keep its key in a file, and name that file in value"
	}
	siblings := slices.Sorted(maps.Keys(object.Properties))
	if slices.Contains(siblings, "binance") { // a similar name is another exchange, and no typo
		return "expected one of " + strings.Join(siblings, ", ") + "; Binance.US is binance with environment: US"
	}
	paths := map[string][]string{}
	collectPaths("", d.structural(), paths)
	meant := spelling.Closest(name, slices.Concat(siblings, slices.Sorted(maps.Keys(paths))))
	if len(paths[meant]) == 1 && !slices.Contains(siblings, meant) {
		return "did you mean " + paths[meant][0] + "?"
	}
	return spelling.Hint(name, siblings)
}

// collectPaths adds the path of each field below s to paths, keyed by field name. It does not
// descend into lists.
func collectPaths(prefix string, s *schema.Structural, paths map[string][]string) {
	for name, field := range s.Properties {
		paths[name] = append(paths[name], prefix+name)
		collectPaths(prefix+name+".", &field, paths)
	}
}

// mismatch returns why a value does not fit the type or the enum of its field, or "".
func mismatch(path string, value any, s *schema.Structural) string {
	switch {
	case s.ValueValidation != nil && len(s.ValueValidation.Enum) > 0:
		return enumMismatch(value, s.ValueValidation.Enum)
	case !hasType(value, s):
		return typeMismatch(path, value, s)
	}
	return ""
}

// outOfRange returns why a number does not fit the range of its field, or "".
func outOfRange(n int64, s *schema.Structural) string {
	limits := s.ValueValidation
	if limits == nil {
		return ""
	}
	low := int64(math.MinInt64)
	high := int64(math.MaxInt64)
	if limits.Format == "int32" {
		low = math.MinInt32
		high = math.MaxInt32
	}
	if limits.Minimum != nil {
		low = int64(*limits.Minimum)
	}
	if limits.Maximum != nil {
		high = int64(*limits.Maximum)
	}
	switch {
	case n < low && limits.Maximum == nil:
		return fmt.Sprintf("must be at least %d, got %d", low, n)
	case n < low || n > high:
		return fmt.Sprintf("must be %d to %d, got %d", low, high, n)
	}
	return ""
}

func enumMismatch(value any, enum []schema.JSON) string {
	var names []string
	for _, allowed := range enum {
		names = append(names, fmt.Sprint(allowed.Object))
	}
	isScalar := !isCollection(value)
	if isScalar && slices.Contains(names, fmt.Sprint(value)) {
		return ""
	}
	text := "must be one of " + strings.Join(names, ", ") + got(value)
	if meant := spelling.Closest(fmt.Sprint(value), names); isScalar && meant != "" {
		return text + "; did you mean " + meant + "?"
	}
	return text
}

func hasType(value any, s *schema.Structural) bool {
	switch value.(type) {
	case map[string]any:
		return s.Type == "object"
	case []any:
		return s.Type == "array"
	case string:
		return s.Type == "string" || s.XIntOrString
	case int64:
		return s.Type == "integer" || s.Type == "number" || s.XIntOrString
	case float64:
		return s.Type == "number"
	case bool:
		return s.Type == "boolean"
	}
	return false
}

func isCollection(value any) bool {
	switch value.(type) {
	case []any, map[string]any:
		return true
	}
	return false
}

// typeMismatch says what to write instead of a value of the wrong type.
func typeMismatch(path string, value any, s *schema.Structural) string {
	_, isFraction := value.(float64)
	_, isMap := value.(map[string]any)
	switch {
	case s.Type == "object" && len(s.Properties) > 0:
		return "must have fields below it (" + strings.Join(slices.Sorted(maps.Keys(s.Properties)), ", ") +
			")" + got(value)
	case s.Type == "object":
		return "must be a map, such as {key: value}" + got(value)
	case s.Type == "array":
		return "must be a list: [a, b], or lines that begin with '- '" + got(value)
	case s.Type == "boolean":
		return "must be true or false, without quotes" + got(value)
	case s.Type == "integer":
		return integerMismatch(path, value)
	case strings.HasSuffix(path, ".market") && isCollection(value):
		return "must be one market, such as ETH/USD; taud init --markets writes a file with several"
	case s.XIntOrString && isFraction:
		return fmt.Sprintf("must be in quotes unless it is a whole number: write %q", plain(value))
	case plain(value) == "0" && isDuration(s):
		return "must have a unit, got 0: write 0s"
	case formatOf(s) != "":
		return formatOf(s) + got(value)
	case isMap:
		return "must be a single value" + got(value) + ": quote a value that contains ': '"
	case isCollection(value) || value == nil:
		return "must be a single value" + got(value)
	}
	return "must be a string: put the value in quotes"
}

// formatOf returns the message of the CRD rule that gives a string's format, or "". It searches
// backward, because a type's rules follow the field's own. It skips negated rules, which only
// forbid some values.
func formatOf(s *schema.Structural) string {
	for _, rule := range slices.Backward(s.XValidations) {
		if strings.Contains(rule.Rule, "self.matches(") && !strings.HasPrefix(rule.Rule, "!") {
			return rule.Message
		}
	}
	return ""
}

// isDuration reports whether the schema's pattern asks for a unit of time.
func isDuration(s *schema.Structural) bool {
	return slices.ContainsFunc(s.XValidations, func(rule apiextensionsv1.ValidationRule) bool {
		return strings.Contains(rule.Rule, "(ms|s|m|h")
	})
}

func integerMismatch(path string, value any) string {
	if _, err := strconv.ParseInt(plain(value), 10, 64); err == nil {
		return "must be a whole number without quotes" + got(value)
	}
	if other, found := otherUnit[strings.TrimPrefix(path, "spec.")]; found {
		return "must be a whole number" + got(value) + ": for a duration, use risk." + other
	}
	if name := path[strings.LastIndexByte(path, '.')+1:]; name != "bps" && !strings.Contains(name, "Bps") {
		return "must be a whole number" + got(value)
	}
	text := "must be a whole number of basis points (3 % is 300)" + got(value)
	// Without a percent sign, 0.25 may mean 25 % or 0.25 %.
	number, isPercent := strings.CutSuffix(plain(value), "%")
	percent, err := fixed.Parse(strings.TrimSpace(number))
	const basisPoint = fixed.One / 100
	if err == nil && isPercent && percent > 0 && percent%basisPoint == 0 {
		return fmt.Sprintf("%s: write %d", text, int64(percent/basisPoint))
	}
	return text
}

// plain returns a scalar as a user writes it.
func plain(value any) string {
	if number, ok := value.(float64); ok {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

// harmless matches the values that an error may quote. Anything longer may be a pasted credential.
var harmless = regexp.MustCompile(`^[\w ./,:+%$-]{1,20}$`)

// got returns ", got VALUE" for the end of an error, or "" if the value must not be shown.
func got(value any) string {
	switch value.(type) {
	case nil:
		return ", got nothing"
	case []any:
		return ", got a list"
	case map[string]any:
		return ", got a map"
	}
	if !harmless.MatchString(plain(value)) {
		return ""
	}
	if text, ok := value.(string); ok {
		return fmt.Sprintf(", got %q", text)
	}
	return ", got " + plain(value)
}
