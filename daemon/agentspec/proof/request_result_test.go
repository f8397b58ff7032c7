package proof_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/specs"
)

func TestOnlyUnchangedSpecsCountAsBundled(t *testing.T) {
	var r proof.Request
	for id := range contract.Supporting {
		r.Specs[id] = []byte(specs.Bundled()[id.File()])
	}
	r.Specs[contract.Kernel] = []byte(specs.Bundled()["v35_long_hold.tau"])
	if !r.Bundled() {
		t.Fatal("expected the bundled specs to need no proof")
	}
	for i := range r.Specs {
		edited := r
		edited.Specs[i] = r.Specs[(i+1)%len(r.Specs)] // bundled too, but for another place
		if edited.Bundled() || edited.Digest() == r.Digest() {
			t.Errorf("spec %d replaced: expected another digest that needs a proof", i+1)
		}
	}
}

func TestOnlyAResultForTheRequestCounts(t *testing.T) {
	for _, text := range []string{
		"", "Proven", `{"outcome":"Proven"}`, `{"digest":"b","outcome":"Proven"}`, `{"digest":"a","outcome":"yes"}`,
	} {
		if r := proof.ParseResult([]byte(text), "a"); r.Outcome != proof.Unfinished {
			t.Errorf("%q: expected Unfinished, found %+v", text, r)
		}
	}
}

func TestLongTraceFitsATerminationMessage(t *testing.T) {
	encoded := proof.Result{Digest: "a", Outcome: proof.Refuted, Detail: strings.Repeat("<é\n", 9000)}.JSON()
	r := proof.ParseResult(encoded, "a")
	if len(encoded) > 4096 || r.Outcome != proof.Refuted || !strings.Contains(r.Detail, "truncated") {
		t.Errorf("expected a truncated refutation of at most 4096 bytes, found %d bytes: %+v", len(encoded), r)
	}
}
