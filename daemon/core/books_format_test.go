package core_test

import (
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// notInTheBooks are the fields of State that start again under another logic version, or that follow
// from the boot record. docs/kubernetes/upgrades.md names what a user can notice.
var notInTheBooks = []string{
	"SellTried", "Refusals", "Resolved", "Foreign",
	"StopTerms", "Signal", "Request", "Config", "Specs", "ExitRule", "ExitMS",
	"DeniedUntil", "IntervalMS", "CooldownConverted", "StaleMS", "Gap",
	"Journal", // replay.Replayer carries it over from the snapshots and the books
}

func TestEveryFieldOfTheStateIsInTheBooksOrListed(t *testing.T) {
	s := inflate[core.State]("")
	s.Strategy = core.StrategyState{
		Stopped: true, Exiting: true, Stop: 1, Target: 2, Opened: core.Opened{MS: 3},
		ScaleOut: s.Strategy.ScaleOut, Long: s.Strategy.Long, ExitedMS: 4,
	}
	after := reflect.ValueOf(core.StateOf(s.BooksToRecord()))
	before := reflect.ValueOf(*s)
	for _, field := range reflect.VisibleFields(before.Type()) {
		at := field.Index
		kept := reflect.DeepEqual(before.FieldByIndex(at).Interface(), after.FieldByIndex(at).Interface())
		if kept == slices.Contains(notInTheBooks, field.Name) {
			t.Errorf("State.%s: in the books is %t; add it to Books, or correct notInTheBooks", field.Name, kept)
		}
	}
}

// keys returns the paths of the keys in the JSON of v, with the type of each value.
func keys(t *testing.T, v any) []string {
	t.Helper()
	var document any
	encoded, err := core.Encode(v)
	if err == nil {
		err = json.Unmarshal(encoded, &document)
	}
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]bool{}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for key, member := range v {
				walk(path+"."+key, member)
			}
		case []any:
			for _, element := range v {
				walk(path+"[]", element)
			}
		case float64: // how the decoder returns any JSON number; the books have only integers
			found[path+" number"] = true
		case nil:
		default:
			found[path+" "+reflect.TypeOf(v).String()] = true
		}
	}
	walk("", document)
	return slices.Sorted(maps.Keys(found))
}

// A key may be added to the file. Removing one breaks a downgrade, unless the earlier versions can do
// without it.
func TestKeysOfTheBooksArePinned(t *testing.T) {
	s := inflate[core.State]("")
	pinned, err := os.ReadFile("testdata/books-keys.txt")
	if got := strings.Join(keys(t, s.BooksToRecord()), "\n") + "\n"; err != nil || got != string(pinned) {
		t.Errorf("want the keys of testdata/books-keys.txt, got %v and\n%s", err, got)
	}
	inSnapshots := keys(t, s)
	for _, key := range keys(t, s.BooksToRecord()) {
		if !slices.Contains(inSnapshots, key) {
			t.Errorf("want %s in a snapshot too, which another version reads as books", key)
		}
	}
}
