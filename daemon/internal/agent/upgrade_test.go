package agent

import (
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestRulesThatAPositionKeepsAreReadFromAnotherVersionsLedger(t *testing.T) {
	t.Parallel()
	h := newHolder(t, `risk: {rules: [{name: winner, when: "gain > 90%", then: Exit}]}`)
	r := replay.Replayer{FollowAll: true}
	for rec, err := range ledger.Scan(filepath.Join(h.dir, "data", "ledger"), 0) {
		if err == nil {
			err = r.Apply(rec)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if kept := r.Boot.Params.OwnerRules; len(kept) != 1 || !kept[0].Exit {
		t.Errorf("expected the rule that sells, found %+v", kept)
	}
}
