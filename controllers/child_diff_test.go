package controllers

import "testing"

func TestLiveObjectCoversWhatIsWantedOfIt(t *testing.T) {
	type m = map[string]any
	type l = []any
	for name, test := range map[string]struct {
		live, want m
		covers     bool
	}{
		"defaults of the server's":    {m{"a": 1, "default": true}, m{"a": 1}, true},
		"another value":               {m{"a": 2}, m{"a": 1}, false},
		"missing":                     {m{}, m{"a": 1}, false},
		"zero left out by the server": {m{}, m{"a": 0, "b": false, "c": ""}, true},
		"missing map":                 {m{}, m{"a": m{"b": 1}}, false},
		"a foreign container next to ours": {m{"containers": l{m{"name": "x"}, m{"name": "taud"}}},
			m{"containers": l{m{"name": "taud"}}}, true},
		"our container gone": {m{"containers": l{m{"name": "x"}}},
			m{"containers": l{m{"name": "taud"}}}, false},
		"a rule too many in a list that is ours": {m{"rules": l{1, 2}}, m{"rules": l{1}}, false},
		"a port too many in a network policy": {m{"ports": l{m{"port": 443}, m{"port": 22}}},
			m{"ports": l{m{"port": 443}}}, false},
		"a rule changed": {m{"rules": l{1}}, m{"rules": l{2}}, false},
	} {
		got, err := covers(test.live, test.want)
		if err != nil || got != test.covers {
			t.Errorf("%s: expected %v, found %v, %v", name, test.covers, got, err)
		}
	}
}
