package simulation

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// notifySpec has a receiver that never responds, before one that does.
const notifySpec = `notifications:
  receivers: [{format: JSON, url: "https://hook.example/deaf"}, {format: JSON, url: "https://hook.example/events"}]
  heartbeat: {url: "https://hook.example/heartbeat"}
`

// owner is what has reached the agent's owner.
type owner struct {
	events     []string // each with its reason, if any
	texts      []string
	heartbeats int
	lastBeat   time.Time
	// After the message of a buy, the receiver hangs for outageAfterBuy, which is until downUntil.
	outageAfterBuy time.Duration
	downUntil      time.Time
}

func (w *world) serveHook(r *http.Request, body []byte) {
	switch r.Method + " " + r.URL.Path {
	case "POST /deaf":
		w.wait(r.Context().Done())
	case "GET /heartbeat":
		w.owner.heartbeats++
		w.owner.lastBeat = time.Now()
	case "POST /events":
		if time.Now().Before(w.owner.downUntil) {
			w.wait(r.Context().Done())
			return
		}
		var n notify.Notification
		check(json.Unmarshal(body, &n))
		if n.Event == notify.Bought && w.owner.outageAfterBuy > 0 {
			w.owner.downUntil = time.Now().Add(w.owner.outageAfterBuy)
		}
		w.logf("NOTIFIED %s", n.Text)
		w.owner.texts = append(w.owner.texts, n.Text)
		w.owner.events = append(w.owner.events, strings.TrimSuffix(string(n.Event)+":"+n.Reason, ":"))
	}
}

// TestNotificationsLong runs on a host and in a cluster. All invariants hold despite the deaf receiver.
func TestNotificationsLong(t *testing.T) {
	tier.Long(t)
	for events, want := range map[string]string{
		"hold want=flat wait=15s":                   "started bought:Kernel sold:StrategyFlat",
		"hold crash=clean wait=1m restart wait=20s": "started bought:Kernel started stopped started",
		"hold wait=15s usercancel wait=40s":         "started bought:Kernel stop-replaced",
		"hold nostrategy=40s wait=1m":               "started bought:Kernel",
		"hold nostrategy=140s wait=160s": "started bought:Kernel problem:StrategyDown " +
			"resolved:StrategyDown",
		"hold pause wait=4m release wait=15s": "started bought:Kernel problem:Paused summary " +
			"resolved:Paused",
		"hold wait=15s pause wait=15s fall=700 wait=20s": "started bought:Kernel problem:Paused sold:StopLoss",
	} {
		for _, place := range []string{"", " cluster"} {
			s := must(parse("kraken 5s stop notify" + place + ": " + events))
			var got owner
			if f := runWith(t, s, nil, func(w *world) { got = w.owner }).failure; f != nil {
				t.Errorf("%s\n%s", f, s.command())
			}
			// Whether the deaf receiver is announced depends on how long a script lasts.
			got.events = slices.DeleteFunc(got.events, func(e string) bool { return e == "problem:NotNotifying" })
			if found := strings.Join(got.events, " "); found != want || got.heartbeats == 0 {
				t.Errorf("expected %q and heartbeats, found %q and %d\n%s", want, found, got.heartbeats, s.command())
			}
		}
	}
}
