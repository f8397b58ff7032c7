package history_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/report/history"
)

func TestDeniedLongIsToldFromOneThatLapsed(t *testing.T) {
	for name, c := range map[string]struct {
		command core.Command
		want    string
	}{
		"its denial":     {core.Command{Denial: &core.Approval{ID: "request"}}, "the owner has denied it"},
		"another denial": {core.Command{Denial: &core.Approval{ID: "other"}}, "its request for approval has lapsed"},
		"no denial":      {core.Command{}, "its request for approval has lapsed"},
	} {
		log := history.New(history.Agent{Market: "ETH/USD", Inbox: true})
		log.Tick(1, &core.Tick{
			Tick:    1,
			Obs:     &core.Observation{RequestID: "request", Pushed: []core.Proposal{{ID: "long", Want: core.Long}}},
			Facts:   &core.Facts{Counted: "long"},
			Request: &core.BuyRequest{ID: "request", Long: "long"},
		})
		log.Command(&c.command)
		log.Tick(3, &core.Tick{Tick: 2, Obs: &core.Observation{}, Facts: &core.Facts{}})

		served := httptest.NewRecorder()
		log.ServeHTTP(served, httptest.NewRequest(http.MethodGet, "/ticks", nil))
		var response history.Response
		if err := json.Unmarshal(served.Body.Bytes(), &response); err != nil {
			t.Fatal(err)
		}
		if got := response.Ticks[0].Proposals[0]; got.Outcome != history.Denied || got.Message != c.want {
			t.Errorf("%s: want a long that is denied with %q, got %+v", name, c.want, got)
		}
	}
}
