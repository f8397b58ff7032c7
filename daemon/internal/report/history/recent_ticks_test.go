package history_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
)

func TestOutcomesFollowFoldedProposalsAndLaterTries(t *testing.T) {
	buy := &core.Action{Side: core.Buy}
	stop := func(id string) core.Proposal { return core.Proposal{ID: id, Want: core.Keep, Stop: 1} }
	again := &core.PendingLong{Proposal: core.Proposal{ID: "long"}, Expires: 1}
	ordered := &core.PendingLong{Proposal: again.Proposal, Phase: core.Ordered}
	log := history.New(history.Agent{Market: "ETH/USD", Inbox: true})
	log.Tick(1, &core.Tick{
		Tick:  1,
		Obs:   &core.Observation{Pushed: []core.Proposal{stop("early"), {ID: "long", Want: core.Long}, stop("late")}},
		Facts: &core.Facts{Counted: "long", Folded: 0b110},
		Act:   buy,
		Stop:  1,
	})
	log.Tick(3, &core.Tick{
		Tick:  2,
		Obs:   &core.Observation{Pushed: []core.Proposal{stop("meanwhile")}},
		Facts: &core.Facts{Counted: "meanwhile", Long: again},
	})
	log.Tick(4, &core.Tick{Tick: 3, Obs: &core.Observation{}, Facts: &core.Facts{Long: ordered}, Act: buy})

	served := httptest.NewRecorder()
	log.ServeHTTP(served, httptest.NewRequest(http.MethodGet, "/ticks", nil))
	var response history.Response
	if err := json.Unmarshal(served.Body.Bytes(), &response); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range append(response.Ticks[0].Proposals, response.Ticks[1].Proposals...) {
		got = append(got, fmt.Sprint(p.ID, " ", p.Outcome, " ", p.Tick))
	}
	want := []string{"early superseded 1", "long ordered 3", "late levels_set 1", "meanwhile levels_set 2"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
