package indicator_test

import (
	"encoding/json"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
)

func wantLines(t *testing.T, want string, lines []indicator.Line) {
	t.Helper()
	if got, err := json.Marshal(lines); err != nil || string(got) != want {
		t.Errorf("want %s, got %s, %v", want, got, err)
	}
}

func TestParseKeepsOnlyWhatCanBeDrawn(t *testing.T) {
	table := indicator.Parse([]byte(`[{"name":"a\u001bb","values":[1e18,-2e18,"1",null]},
		{"name":"short","values":[1]}, {"name":" ","values":[1,2,3,4]}]`), []int64{1, 2, 3, 4})
	wantLines(t, `[{"name":"a b","pane":"","values":[1000000000000000000,null,null,null]}]`, table.Lines)
}

func TestThenKeepsLinesOfOneNameApart(t *testing.T) {
	first := indicator.Parse([]byte(`[{"name":"a","values":[1]},{"name":"a","values":[2]}]`), []int64{10})
	next := indicator.Parse([]byte(`[{"name":"a","pane":"p","values":[3]},
		{"name":"a","values":[4]},{"name":"a","values":[5]}]`), []int64{20})
	wantLines(t, `[{"name":"a","pane":"p","values":[null,null,null,3,null]},`+
		`{"name":"a","pane":"","values":[null,1,1,4,null]},{"name":"a","pane":"","values":[null,2,2,5,null]}]`,
		first.Then(next).At([]int64{9, 10, 19, 20, 21}))
}

func TestRestoreIgnoresDamagedText(t *testing.T) {
	for _, text := range []string{``, `{"times":[1],"li`, `{"times":[1,2],"lines":[{"name":"a","values":[1]}]}`} {
		wantLines(t, `[]`, indicator.Restore([]byte(text)).At([]int64{1, 2}))
	}
}
