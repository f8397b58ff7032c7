package controllers

import (
	"encoding/json"
	"fmt"
	"reflect"
)

// associative names the lists that server-side apply merges by key, if their elements have a name.
// Another field manager may own an element, so an extra one is not a difference. All other lists
// are atomic, and we own them entirely.
var associative = map[string]bool{
	"containers": true, "env": true, "ports": true, "volumeMounts": true, "volumes": true, "ownerReferences": true,
}

// covers reports whether live has every field of want, with the same value. Other fields of live
// belong to other field managers, or are API server defaults.
func covers(live, want any) (bool, error) {
	w, err := tree(want)
	if err != nil {
		return false, err
	}
	l, err := tree(live)
	if err != nil {
		return false, err
	}
	// A client leaves the kind of a typed object empty.
	delete(w, "kind")
	delete(w, "apiVersion")
	return coversValue("", l, w), nil
}

func tree(v any) (map[string]any, error) {
	encoded, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("compare %T: %w", v, err)
	}
	var t map[string]any
	if err := json.Unmarshal(encoded, &t); err != nil {
		return nil, fmt.Errorf("compare %T: %w", v, err)
	}
	return t, nil
}

func coversValue(field string, live, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		live, _ := live.(map[string]any)
		for key, value := range want {
			if !coversValue(key, live[key], value) {
				return false
			}
		}
		return true
	case []any:
		live, _ := live.([]any)
		if associative[field] && named(want) {
			return coversSome(live, want)
		}
		if len(live) != len(want) {
			return false
		}
		for i := range want {
			if !coversValue("", live[i], want[i]) {
				return false
			}
		}
		return true
	case nil:
		return true
	default:
		// The API server omits zero values.
		return live == want || live == nil && reflect.ValueOf(want).IsZero()
	}
}

// named reports whether the elements of a list have names. The ports of a network policy have none.
func named(list []any) bool {
	element, ok := append(list, nil)[0].(map[string]any)
	return ok && element["name"] != nil
}

// coversSome reports whether some live element covers each wanted one.
func coversSome(live, want []any) bool {
	for _, w := range want {
		found := false
		for _, l := range live {
			if found = coversValue("", l, w); found {
				break
			}
		}
		if !found {
			return false
		}
	}
	return true
}

func isNil(v any) bool {
	if v == nil {
		return true
	}
	rv := reflect.ValueOf(v)
	return rv.Kind() == reflect.Pointer && rv.IsNil()
}
