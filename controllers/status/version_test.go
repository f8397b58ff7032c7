package status

import "testing"

func TestChartVersionShowsOnlyBesideAnotherVersion(t *testing.T) {
	for _, c := range []struct{ operator, daemon, want string }{
		{"v1.1.0", "v1.1.0", ""},
		{"v1.1.0", "v1.1.0+source", ""},
		{"v1.1.0", "v1.0.0", "v1.1.0"},
		{"v1.1.0+source", "", "v1.1.0+source"},
	} {
		if got := otherVersion(c.operator, c.daemon); got != c.want {
			t.Errorf("the operator %q and the daemon %q: want %q, got %q", c.operator, c.daemon, c.want, got)
		}
	}
}
