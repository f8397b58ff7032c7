package configtest

import (
	"encoding/json"
	"strings"
	"sync"
	"testing"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Simulated is the spec of a paper agent that ticks every second on three simulated sources.
// Their steps are small, so that a test reaches no stop or limit by chance.
const Simulated = `
economics: {tradeQuantity: "1"}
tick: {interval: 1s, deadline: 1s}
oracle:
  maxAge: 1.5s
  sources:
  - {name: simulated-1, simulated: {stepBps: 20}}
  - {name: simulated-2, simulated: {stepBps: 20}}
  - {name: simulated-3, simulated: {stepBps: 20}}
`

// Eager makes the built-in signal buy as soon as it may.
const Eager = `
strategy: {signal: {bandWindow: 2, bandBps: -5000, trendWindow: 0}}
risk: {cooldownTicks: 0, maxDrawdownBps: 9000}
`

// Live selects mode Live, with the limits that it requires: a capital of 1000, and loss limits
// that are never reached. It turns the exchange stop off, so a test of that must ask for it.
const Live = `
mode: Live
economics: {capital: "1000"}
risk: {maxLossPerDay: "100000000", maxTotalLoss: "100000000", exchangeStop: false}
`

// Program makes a command the strategy, in place of the built-in signal.
func Program(command ...string) string {
	list, err := json.Marshal(command)
	must(err)
	return "\nstrategy: {signal: null, program: {command: " + string(list) + "}}\n"
}

// New returns the configuration of a spec on machine m, whose default folders are under /agent.
func New(t testing.TB, m config.Machine, spec ...string) *config.Config {
	t.Helper()
	c, err := config.New(Resource(Manifest(spec...)), m.WithDefaults("/agent"), agentspec.Origin{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Manifest returns the manifest of an agent named test, without defaults.
func Manifest(spec ...string) string {
	var document yamlv3.Node
	must(yamlv3.Unmarshal([]byte(strings.Join(spec, "\n")), &document))
	merged := map[string]any{}
	fields := document.Content[0].Content
	for i := 0; i < len(fields); i += 2 {
		var value any
		must(fields[i+1].Decode(&value))
		merge(merged, map[string]any{fields[i].Value: value})
	}
	return encode(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       "TauDaemon",
		"metadata":   map[string]any{"name": "test"},
		"spec":       merged,
	})
}

// Admitted returns the manifest with its defaults, for taud --admitted.
func Admitted(spec ...string) string { return encode(Resource(Manifest(spec...))) }

// Resource returns the resource in a manifest, with the defaults that an API server would add.
func Resource(manifest string) *v1alpha1.TauDaemon {
	var object map[string]any
	must(yaml.UnmarshalStrict([]byte(manifest), &object, func(d *json.Decoder) *json.Decoder {
		d.UseNumber()
		return d
	}))
	setDefaults(object, rootSchema())
	type strict v1alpha1.TauDaemon // without the UnmarshalJSON method, which tolerates mistakes
	td := &v1alpha1.TauDaemon{}
	must(yaml.UnmarshalStrict([]byte(encode(object)), (*strict)(td)))
	return td
}

func merge(into, patch map[string]any) {
	for key, value := range patch {
		switch inner, isObject := value.(map[string]any); {
		case value == nil:
			delete(into, key)
		case isObject:
			if _, ok := into[key].(map[string]any); !ok {
				into[key] = map[string]any{}
			}
			merge(into[key].(map[string]any), inner)
		default:
			into[key] = value
		}
	}
}

type schema struct {
	Default    json.RawMessage
	Properties map[string]*schema
	Items      *schema
}

var rootSchema = sync.OnceValue(func() *schema {
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct{ OpenAPIV3Schema *schema }
			}
		}
	}
	must(yaml.Unmarshal(crd.TauDaemon, &definition))
	return definition.Spec.Versions[0].Schema.OpenAPIV3Schema
})

// setDefaults fills in what the schema has a default for, from the top down.
func setDefaults(value any, s *schema) {
	switch value := value.(type) {
	case map[string]any:
		for name, property := range s.Properties {
			if _, set := value[name]; !set && property.Default != nil {
				var content any
				must(json.Unmarshal(property.Default, &content))
				value[name] = content
			}
			setDefaults(value[name], property)
		}
	case []any:
		for _, item := range value {
			setDefaults(item, s.Items)
		}
	}
}

func encode(v any) string {
	text, err := yaml.Marshal(v)
	must(err)
	return string(text)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
