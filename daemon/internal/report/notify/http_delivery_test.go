package notify

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// Responses of a service that are no status.
const (
	hangs   = -1
	refuses = -2
)

var preamble = regexp.MustCompile(`(Delayed from .* – )?test \(Paper\): `)

// service gives its responses in turn, and then 200.
type service struct {
	responses []int
	bodies    []string // of all requests
}

func (s *service) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(cmp.Or[io.Reader](r.Body, http.NoBody))
	s.bodies = append(s.bodies, preamble.ReplaceAllString(string(body), ""))
	status := http.StatusOK
	if len(s.responses) > 0 {
		status = s.responses[0]
		s.responses = s.responses[1:]
	}
	switch status {
	case hangs:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case refuses:
		return nil, errors.New("dial " + r.URL.String())
	}
	return &http.Response{
		StatusCode: status,
		Header:     http.Header{"Location": {"/s3cr3t/moved"}},
		Body:       http.NoBody,
	}, nil
}

// connect returns a Notifier with a receiver for each service, and its log. Read that after Close.
func connect(t *testing.T, services ...*service) (*Notifier, *strings.Builder) {
	var receivers string
	for i := range services {
		receivers += fmt.Sprintf("{format: Ntfy, url: 'https://ntfy.example/s3cr3t%d'},", i)
	}
	c := configtest.New(t, config.Machine{},
		"economics: {tradeQuantity: '1'}\nnotifications: {receivers: ["+receivers+"]}")
	c.Name = "test"
	var mu sync.Mutex
	var log strings.Builder
	n := New(t.Context(), c, &Shared{}, funcr.New(func(_, line string) {
		mu.Lock()
		defer mu.Unlock()
		log.WriteString(line + "\n")
	}, funcr.Options{}))
	for i, s := range services {
		n.receivers[i].client.Transport = s
	}
	return n, &log
}

func TestDelivery(t *testing.T) {
	for name, c := range map[string]struct {
		responses []int
		want      []string
		logged    string
	}{
		"retried":    {[]int{502, 429, refuses, hangs}, slices.Repeat([]string{"a\n\nb"}, 5), "rate limit"},
		"refused":    {[]int{404}, []string{"a\n\nb", "a", "b"}, "HTTP 404"},
		"redirected": {[]int{301}, []string{"a\n\nb", "a", "b"}, "HTTP 301"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &service{responses: c.responses}
				n, log := connect(t, s)
				n.post(Notification{Text: "a"})
				n.post(Notification{Text: "b"})
				time.Sleep(time.Hour)
				n.Close()
				if !slices.Equal(s.bodies, c.want) {
					t.Errorf("expected the requests %q, found %q", c.want, s.bodies)
				}
				if text := log.String(); !strings.Contains(text, c.logged) || strings.Contains(text, "s3cr3t") {
					t.Errorf("expected %q and no part of the URL in the log, found %s", c.logged, text)
				}
			})
		})
	}
}

func TestDeadReceiverHoldsUpNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dead := &service{responses: slices.Repeat([]int{hangs}, 1000)}
		alive := &service{}
		n, log := connect(t, dead, alive)
		for range 2 * queueSize {
			begun := time.Now()
			n.post(Notification{Text: "a"})
			if took := time.Since(begun); took > 0 {
				t.Fatalf("expected no wait for a receiver, found %v", took)
			}
			time.Sleep(2 * chatPause)
		}
		begun := time.Now()
		n.Close()
		if len(alive.bodies) != 2*queueSize || len(n.receivers[0].waiting) != queueSize {
			t.Errorf("expected all notifications at the other receiver and a full queue, found %d and %d",
				len(alive.bodies), len(n.receivers[0].waiting))
		}
		if took := time.Since(begun); took != drainTime || !strings.Contains(log.String(), `"count"=512`) {
			t.Errorf("expected Close to take %v, and the losses in the log, found %v and %s", drainTime, took, log)
		}
	})
}

func TestHeartbeatNeedsAnAgentThatWorks(t *testing.T) {
	type problems = []v1alpha1.Problem
	with := func(all problems) v1alpha1.Report { return v1alpha1.Report{OracleFresh: true, Problems: all} }
	for name, c := range map[string]struct {
		report v1alpha1.Report
		want   int
	}{
		"working":              {v1alpha1.Report{OracleFresh: true}, 4},
		"without prices":       {v1alpha1.Report{}, 0},
		"a dead strategy":      {with(problems{{Code: "StrategyDown", NeedsFix: true}}), 0},
		"a failed test call":   {with(problems{{Code: "StrategyDown"}}), 4},
		"that and no candles":  {with(problems{{Code: "StrategyDown"}, {Code: "NoCandles"}}), 0},
		"stale since the tick": {with(problems{{Code: "StalePrices"}}), 0},
		"without its exchange": {with(problems{{Code: "VenueUnavailable"}}), 0},
		"without its archive":  {with(problems{{Code: "ArchiveFailing", NeedsFix: true}}), 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := &Notifier{beats: make(chan struct{}, 100), monitor: &monitor{}, shared: &Shared{}}
			for range 24 {
				n.beat(&c.report)
				time.Sleep(5 * time.Second)
			}
			if len(n.beats) != c.want {
				t.Errorf("%s: expected %d heartbeats in two minutes, found %d", name, c.want, len(n.beats))
			}
		})
	}
}

func TestHeartbeatOfOneAgentEndsTheFailureOfAnother(t *testing.T) {
	c := configtest.New(t, config.Machine{},
		"economics: {tradeQuantity: '1'}\nnotifications: {heartbeat: {url: 'https://ping.example/a'}}")
	synctest.Test(t, func(t *testing.T) {
		pinged := &service{responses: []int{refuses}}
		shared := &Shared{}
		var agents [2]*Notifier
		for i := range agents {
			agents[i] = New(t.Context(), c, shared, logr.Discard())
			defer agents[i].Close()
			agents[i].monitor.client.Transport = pinged
		}
		for sender, wantFailure := range []bool{true, false} {
			agents[sender].beat(&v1alpha1.Report{OracleFresh: true})
			time.Sleep(beatInterval)
			if got := agents[0].DeliveryFailure(); (got != "") != wantFailure {
				t.Errorf("after the heartbeat of agent %d: expected a failure: %t, found %q", sender, wantFailure, got)
			}
		}
	})
}

func TestFormats(t *testing.T) {
	n := Notification{
		Text:  "<!channel> @everyone",
		Event: Problem,
		Agent: "eth",
		Mode:  "Paper",
		Time:  time.Unix(0, 0).UTC(),
	}
	for format, want := range map[v1alpha1.NotificationFormat]string{
		v1alpha1.FormatNtfy:     `<!channel> @everyone`,
		v1alpha1.FormatSlack:    `{"text":"\u0026lt;!channel\u0026gt; @everyone"}`,
		v1alpha1.FormatDiscord:  `{"allowed_mentions":{"parse":[]},"content":"\u003c!channel\u003e @everyone"}`,
		v1alpha1.FormatTelegram: `{"text":"\u003c!channel\u003e @everyone"}`,
		v1alpha1.FormatJSON:     `{"text":"\u003c!channel\u003e @everyone","event":"problem","time":"1970-01-01T00:00:00Z","agent":"eth","mode":"Paper"}`,
	} {
		if _, body := encode(format, n); string(body) != want {
			t.Errorf("%s: expected %s, found %s", format, want, body)
		}
	}
	_, body := encode(v1alpha1.FormatNtfy, Notification{Text: strings.Repeat("€", 3000)})
	if len(body) > 2000 || !utf8.Valid(body) {
		t.Errorf("expected at most 2000 bytes of UTF-8, found %d", len(body))
	}
}

func TestProblemThatEndsBeforeItsWarningArrivesIsDropped(t *testing.T) {
	const repaired = "This receiver had refused the notifications, and accepts them again."
	const allClear = "An earlier problem is over. It was “P.”"
	for name, c := range map[string]struct {
		responses []int
		remedies  []string
		requests  []string
	}{
		"delivered":             {nil, []string{"a"}, []string{"P. A.", allClear}},
		"still being retried":   {[]int{hangs}, []string{"a"}, []string{"P. A."}},
		"still queued":          {[]int{hangs}, []string{"a", "b"}, []string{"P. A."}},
		"refused":               {[]int{429}, []string{"a"}, []string{"P. A.", repaired}},
		"one of two is through": {[]int{200, hangs}, []string{"a", "b"}, []string{"P. A.", "P. B.", allClear}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &service{responses: c.responses}
			n, _ := connect(t, s)
			var p problem
			for _, remedy := range c.remedies {
				n.begin(&p, finding{code: "P", text: "P.", remedy: remedy}, &v1alpha1.Report{}, time.Now())
				time.Sleep(chatPause + 2*gatherTime)
			}
			n.end(&p, time.Now())
			time.Sleep(time.Hour)
			n.Close()
			if !slices.Equal(s.bodies, c.requests) {
				t.Errorf("%s: expected the requests %q, found %q", name, c.requests, s.bodies)
			}
		})
	}
}

func TestRefusedSignalIsAnnouncedEvenIfItsProblemIsOver(t *testing.T) {
	ended := &alarm{}
	ended.over.Store(true)
	if new(endpoint).isStale(Notification{Event: Problem, Reason: "SignalRefused", alarm: ended}) {
		t.Error("want the warning to be delivered, got it dropped as stale")
	}
}
