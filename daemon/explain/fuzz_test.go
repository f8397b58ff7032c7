package explain

import (
	"encoding/json"
	"errors"
	"regexp"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// FuzzRecordBody checks that no boot, tick, step or outcome of a forged ledger causes a panic when
// it is replayed or explained.
func FuzzRecordBody(f *testing.F) {
	first := map[ledger.Kind]string{}
	for rec, err := range ledger.Scan(recorded, 0) {
		if err != nil {
			f.Fatal(err)
		}
		if first[rec.Kind] == "" {
			first[rec.Kind] = string(rec.Body())
		}
	}
	boot := first[ledger.KindBoot]
	tick := first[ledger.KindTick]
	for _, body := range []string{
		tick, `{}`, `{"obs":{}}`, `{"facts":{}}`, `{"obs":{},"facts":{},"act":{},"fallback":{}}`,
	} {
		f.Add(boot, body)
	}
	numbers := regexp.MustCompile(`"(\w+)":\d+`)
	for _, extreme := range []string{"0", "-1", "1000000000"} {
		f.Add(numbers.ReplaceAllStringFunc(boot, func(member string) string {
			if name := numbers.FindStringSubmatch(member)[1]; name != "rules" {
				return `"` + name + `":` + extreme
			}
			return member
		}), tick)
	}
	f.Fuzz(func(t *testing.T, boot, body string) {
		dir := t.TempDir()
		l, _, err := ledger.Open(dir, ledger.Options{Durability: ledger.AtSeal})
		if err != nil {
			t.Fatal(err)
		}
		_, rejected := l.Commit(ledger.KindBoot, 1, 1, []byte(boot))
		for _, kind := range []ledger.Kind{ledger.KindTick, ledger.KindStep, ledger.KindOutcome} {
			_, err := l.Commit(kind, 1, 1, []byte(body))
			rejected = errors.Join(rejected, err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if rejected != nil {
			return
		}
		var r replay.Replayer
		for rec, err := range ledger.Scan(dir, 0) {
			if err != nil {
				t.Fatal(err)
			}
			_ = r.Apply(rec) // nearly every body diverges
			if tick, err := replay.DecodeTick(rec); err == nil {
				Tick(tick)
				Anomalies(tick.Anomalies)
			}
			if step := new(core.Step); json.Unmarshal(rec.Body(), step) == nil {
				Units{}.Step(step)
			}
		}
	})
}
