package simulation

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// effect is what an edit does to a position, according to the exchange's books.
type effect string

const (
	noEffect  effect = "changes nothing"
	sells     effect = "sells"
	movesStop effect = "moves the stop"
	refused   effect = "leaves the position to its exchange stop"
)

// editor edits the manifest of a Live agent that holds a position. The world's invariants do not
// apply, because they expect the first manifest.
type editor struct{ *alteredExchange }

// runHolder calls play once an agent with editedSpec and more has its position.
func runHolder(t *testing.T, setup string, more []string, play func(editor)) {
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = new(twin).bind
	s := must(parse(setup + " stop:"))
	s.more = append([]string{editedSpec}, more...)
	runWith(t, s, traceOutput(), func(w *world) {
		e := editor{&alteredExchange{exchange: w.exchange, world: w, harms: map[harm]bool{}}}
		if !e.await(stepTime+2*w.interval, func() bool { return e.stop() != "" }) {
			t.Error("want a position with a stop before the edit, got none")
			return
		}
		w.want = core.Keep
		w.price = 2200 * fixed.One
		e.pass(w.interval + 5*time.Second)
		w.price = 2150 * fixed.One
		play(e)
	})
}

// stopOrder returns the quantity, the trigger and the limit of the exchange stop, or zeros.
func (e editor) stopOrder() (terms [3]fixed.Value) {
	for _, o := range e.books().open() {
		terms = [3]fixed.Value{o.qty, o.trigger, o.limit}
	}
	return terms
}

// restartWith restarts the agent with another manifest, and lets it run for some ticks.
func (e editor) restartWith(manifest ...string) effect {
	w := e.world
	before := e.stopOrder()
	old := w.process
	w.manifest = manifest
	w.stop()
	e.await(time.Minute, func() bool { return w.process != old })
	e.pass(35 * time.Second)
	switch {
	case e.fills(core.Sell) > 0:
		return sells
	case e.stopOrder() != before:
		return movesStop
	}
	return noEffect
}

// guards reports whether the position is sold after a jump past the limit of its exchange stop.
func (e editor) guards() bool {
	e.world.price = 1880 * fixed.One
	return e.await(30*time.Second, e.flat)
}

// schemaNode is a part of the manifest's JSON Schema.
type schemaNode struct {
	Properties map[string]*schemaNode
	Items      *schemaNode
}

// fields returns the paths of the fields at and below path.
func (n *schemaNode) fields(path string) (all []string) {
	if n.Items != nil {
		return n.Items.fields(path)
	}
	if len(n.Properties) == 0 || editValues[path] != "" {
		return []string{path}
	}
	for name, child := range n.Properties {
		all = append(all, child.fields(strings.TrimPrefix(path+"."+name, "."))...)
	}
	slices.Sort(all)
	return all
}

func within(field, section string) bool { return strings.HasPrefix(field+".", section+".") }

// fragmentsFor returns the entries for a field and for its sections, the outermost first.
func fragmentsFor(field string, table map[string]string) (all []string) {
	for _, section := range slices.Sorted(maps.Keys(table)) {
		if within(field, section) {
			all = append(all, table[section])
		}
	}
	return all
}

// withField returns node with the field at path set to value.
func withField(node any, path string, value any) any {
	if path == "" {
		return value
	}
	if list, ok := node.([]any); ok {
		list[0] = withField(list[0], path, value)
		return list
	}
	object, ok := node.(map[string]any)
	if !ok {
		object = map[string]any{}
	}
	name, rest, _ := strings.Cut(path, ".")
	object[name] = withField(object[name], rest, value)
	return object
}

// editField sets one field, and restarts the agent.
func (e editor) editField(field string, value any) effect {
	w := e.world
	var manifest struct{ Spec any }
	text := configtest.Manifest(slices.Concat(w.manifest, fragmentsFor(field, editedWith))...)
	check(yaml.Unmarshal([]byte(text), &manifest))
	spec := string(must(yaml.Marshal(withField(manifest.Spec, field, value))))
	resource := configtest.Resource(configtest.Manifest(spec))
	if _, err := config.New(resource, new(config.Machine).WithDefaults(w.dir), agentspec.Origin{}); err != nil {
		w.t.Log(err)
		return refused
	}
	got := e.restartWith(spec)
	if got != sells && !e.guards() && (got == noEffect || meantEffects[field] != nil) {
		w.t.Log(w.halts[:min(len(w.halts), 1)])
		return refused
	}
	return got
}

// testEdits gives each value of a field to a holder of its own.
func testEdits(t *testing.T, field string) {
	setup := "kraken 10s"
	if within(field, "venue.binance") {
		setup = "binance 10s"
	}
	allowed := append([]effect{noEffect}, meantEffects[field]...)
	if slices.ContainsFunc(refusedEdits, func(section string) bool { return within(field, section) }) {
		allowed = append(allowed, refused)
	}
	var values []any
	check(yaml.Unmarshal([]byte("["+editValues[field]+"]"), &values))
	seen := map[effect]bool{}
	for _, value := range values {
		runHolder(t, setup, fragmentsFor(field, boughtWith), func(e editor) {
			got := e.editField(field, value)
			seen[got] = true
			if !slices.Contains(allowed, got) {
				t.Errorf("%v: want one of %q, got %q", value, allowed, got)
			}
		})
	}
	for _, want := range meantEffects[field] {
		if !seen[want] {
			t.Errorf("want a value that %s, got none", want)
		}
	}
}

func TestEditValuesCoverTheSchema(t *testing.T) {
	var root schemaNode
	check(json.Unmarshal(crd.TauDaemonSchema, &root))
	if diff := cmp.Diff(root.Properties["spec"].fields(""), slices.Sorted(maps.Keys(editValues))); diff != "" {
		t.Errorf("each field needs an entry in editValues (-schema +entries):\n%s", diff)
	}
}

func TestEditOfSomeFields(t *testing.T) {
	for _, field := range []string{"economics.capital", "economics.tradeQuantity", "risk.maxDrawdownBps"} {
		t.Run(field, func(t *testing.T) { testEdits(t, field) })
	}
}

// TestEditOfEveryFieldLong checks that an edit of the size neither sells a position nor moves its
// stop.
func TestEditOfEveryFieldLong(t *testing.T) {
	tier.Long(t)
	for _, field := range tier.QuarterOf(t, slices.Sorted(maps.Keys(editValues))) {
		t.Run(field, func(t *testing.T) { testEdits(t, field) })
	}
}
