package config

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// otherDefault lists the keys whose default is another in the resource. There the operator derives
// it, or it suits a market rather than a first try.
var otherDefault = []string{
	"daemon.tick_period_ms", "tick.interval_ms", "oracle.max_age_ms", "oracle.min_quorum",
	"risk.max_position_ticks", "risk.max_drawdown_bps", "report.lease_duration_ms", "strategy.timeout_ms",
}

// offIsAbsent lists the keys where 0 switches something off. In the resource the field is left out.
var offIsAbsent = []string{
	"risk.max_trips_per_day", "risk.max_daily_loss_bps", "risk.stop_loss_bps", "risk.trailing_stop_bps",
	"risk.take_profit_bps", "strategy.timeout_ms",
}

// resourceSpec reads the schema of spec from the generated CustomResourceDefinition.
func resourceSpec(t *testing.T) map[string]any {
	t.Helper()
	src, err := os.ReadFile("../../config/crd/bases/taudaemon.io_taudaemons.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var crd struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					OpenAPIV3Schema map[string]any `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(src, &crd); err != nil {
		t.Fatal(err)
	}
	return crd.Spec.Versions[0].Schema.OpenAPIV3Schema["properties"].(map[string]any)["spec"].(map[string]any)
}

func schemaAt(spec map[string]any, path string) (map[string]any, bool) {
	at := spec
	for name := range strings.SplitSeq(path, ".") {
		name, list := strings.CutSuffix(name, "[]")
		properties, _ := at["properties"].(map[string]any)
		inner, there := properties[name].(map[string]any)
		if !there {
			return nil, false
		}
		at = inner
		if list {
			at = at["items"].(map[string]any)
		}
	}
	return at, true
}

func TestBoundsAndDefaultsAreThoseOfTheResource(t *testing.T) {
	spec, seen := resourceSpec(t), map[string]bool{}
	eachKey(reflect.TypeFor[File](), "", func(key string, field reflect.StructField) {
		seen[key] = true
		path, known := inResource[key]
		if !known {
			t.Errorf("%s: expected its place in the resource (or none) in inResource", key)
			return
		}
		if path == "" {
			return
		}
		schema, there := schemaAt(spec, path)
		if !there {
			t.Errorf("%s: the resource has no spec.%s", key, path)
			return
		}
		compare(t, key, path, field, schema)
	})
	for key := range inResource {
		if !seen[key] {
			t.Errorf("%s: the file has no such key", key)
		}
	}
}

// eachKey visits the keys of a table's type, those of tables in it too.
func eachKey(table reflect.Type, prefix string, visit func(string, reflect.StructField)) {
	for i := range table.NumField() {
		field := table.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
		key, inner := join(prefix, name), field.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct {
			eachKey(inner, key, visit)
			continue
		}
		if inner.Kind() == reflect.Slice && inner.Elem().Kind() == reflect.Struct {
			eachKey(inner.Elem(), key+"[]", visit)
		}
		visit(key, field)
	}
}

// durationBound finds the bounds of a duration in its CEL rule.
var durationBound = regexp.MustCompile(`duration\(self\) (>=|<=) duration\('([^']+)'\)`)

// formRule finds the pattern of a text in its CEL rule.
var formRule = regexp.MustCompile(`self\.matches\(r?['"](\^\S*\$)['"]\)`)

// patternOf returns the pattern that the rules ask for, or "".
func patternOf(rules string) string {
	if found := formRule.FindStringSubmatch(rules); found != nil {
		return found[1]
	}
	return ""
}

func compare(t *testing.T, key, path string, field reflect.StructField, schema map[string]any) {
	rules := fmt.Sprint(schema["x-kubernetes-validations"])
	expect := func(what, file, resource string) {
		if file != resource {
			t.Errorf("%s: %s is %q, and %q in spec.%s", key, what, file, resource, path)
		}
	}
	tag := field.Tag
	inner := field.Type
	if inner.Kind() == reflect.Pointer {
		inner = inner.Elem()
	}
	// The daemon must accept what the API server accepts. So the resource may be stricter.
	within := func(bound, file, resource string, stricter func(file, resource int64) bool) {
		limit, err1 := strconv.ParseInt(file, 10, 64)
		found, err2 := strconv.ParseInt(resource, 10, 64)
		if file != "" && (err1 != nil || err2 != nil || !stricter(limit, found)) {
			t.Errorf("%s: the %s is %q, and %q in spec.%s", key, bound, file, resource, path)
		}
	}
	above := func(file, resource int64) bool { return resource >= file }
	below := func(file, resource int64) bool { return resource <= file }
	switch {
	case inner == reflect.TypeFor[Scaled]():
		least := ""
		if strings.Contains(rules, "must not be negative") {
			least = "0"
		} else if strings.Contains(rules, "must be above 0") {
			least = "1" // unit of 1e-9
		}
		expect("the least", tag.Get("min"), least)
	case strings.HasSuffix(key, "_ms"):
		bounds := durationBound.FindAllStringSubmatch(rules, -1)
		for _, bound := range bounds {
			d, err := time.ParseDuration(bound[2])
			if err != nil {
				t.Fatal(err)
			}
			if n := strconv.FormatInt(d.Milliseconds(), 10); bound[1] == ">=" {
				within("least", tag.Get("min"), n, above)
			} else {
				within("most", tag.Get("max"), n, below)
			}
		}
		if len(bounds) != 2 {
			t.Errorf("%s: expected two bounds of spec.%s, found %s", key, path, rules)
		}
	case inner.Kind() == reflect.Slice:
		expect("the most", tag.Get("max"), number(schema["maxItems"]))
		return
	case inner.Kind() == reflect.Int64:
		within("least", tag.Get("min"), number(schema["minimum"]), above)
		within("most", tag.Get("max"), number(schema["maximum"]), below)
	case tag.Get("oneof") != "":
		allowed := strings.Fields(strings.ToLower(strings.Trim(fmt.Sprint(schema["enum"]), "[]")))
		for _, choice := range strings.Fields(tag.Get("oneof")) {
			if !strings.Contains(" "+strings.Join(allowed, " ")+" ", " "+choice+" ") {
				t.Errorf("%s: %q is none of %v in spec.%s", key, choice, allowed, path)
			}
		}
	case tag.Get("form") == "source":
		expect("the pattern", sourcePattern.String(), patternOf(rules))
	case tag.Get("form") == "jsonpath":
		expect("the pattern", jsonPattern.String(), patternOf(rules))
	default:
		patterns := map[string]*regexp.Regexp{
			"url": urlPattern, "feed": feedPattern, "origin": originPattern, "address": evmPattern,
		}
		if pattern := patterns[tag.Get("form")]; pattern != nil {
			expect("the pattern", pattern.String(), patternOf(rules))
		}
	}
	if inSources := strings.Contains(key, "[]"); inSources && schema["default"] != nil {
		t.Errorf("spec.%s has a default: lists have none, so that an apply does not fight over them", path)
	} else if !inSources && !slices.Contains(otherDefault, key) && !slices.Contains(offIsAbsent, key) {
		expect("the default", strings.ToLower(tag.Get("default")), resourceDefault(t, key, schema))
	}
}

// resourceDefault words a default of the resource as the file would.
func resourceDefault(t *testing.T, key string, schema map[string]any) string {
	text, isText := schema["default"].(string)
	switch {
	case schema["default"] == nil:
		return ""
	case isText && strings.HasSuffix(key, "_ms"):
		d, err := time.ParseDuration(text)
		if err != nil {
			t.Fatal(err)
		}
		return strconv.FormatInt(d.Milliseconds(), 10)
	case isText:
		return strings.ToLower(text)
	}
	return number(schema["default"])
}

func number(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatInt(int64(v), 10)
	}
	return fmt.Sprint(value)
}
