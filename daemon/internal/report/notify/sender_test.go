package notify

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// chat is a service whose refuse decides each request. It returns 0 for one that is accepted.
type chat struct {
	refuse func(w http.ResponseWriter, body string) (status int, text string)

	mu                  sync.Mutex
	accepted            []string
	query               string // of the last message
	arrivals            []time.Time
	refused, heartbeats int
}

func (c *chat) RoundTrip(r *http.Request) (*http.Response, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := httptest.NewRecorder()
	if r.Method == http.MethodGet {
		c.heartbeats++
		return w.Result(), nil
	}
	c.query = r.URL.RawQuery
	body, _ := io.ReadAll(r.Body)
	if status, text := c.refuse(w, string(body)); status != 0 {
		c.refused++
		w.WriteHeader(status)
		_, _ = w.WriteString(text)
	} else {
		c.accepted = append(c.accepted, string(body))
		c.arrivals = append(c.arrivals, time.Now())
	}
	return w.Result(), nil
}

// waitFor returns how long it takes until fewer than count requests have been accepted within the window.
func (c *chat) waitFor(count int, window time.Duration) time.Duration {
	if len(c.arrivals) < count {
		return 0
	}
	return max(time.Until(c.arrivals[len(c.arrivals)-count].Add(window)), 0)
}

// refusesUntil returns a chat that refuses every request for some time.
func refusesUntil(d time.Duration, status int, text string) *chat {
	end := time.Now().Add(d)
	return &chat{refuse: func(http.ResponseWriter, string) (int, string) {
		if time.Now().Before(end) {
			return status, text
		}
		return 0, ""
	}}
}

// agents returns the Notifiers of one process, with a heartbeat and a receiver for each chat.
func agents(t *testing.T, count int, format v1alpha1.NotificationFormat, chats ...*chat) (all []*Notifier) {
	var receivers string
	for i := range chats {
		address := fmt.Sprintf("https://chat.example/bot12345:s3cr3t/%d?chat_id=-987", i)
		receivers += fmt.Sprintf("{format: %s, url: '%s'},", format, address)
	}
	c := configtest.New(t, config.Machine{}, "market: ETH/USD\neconomics: {tradeQuantity: '1'}",
		"notifications: {heartbeat: {url: 'https://ping.example'}, receivers: ["+receivers+"]}")
	shared := &Shared{}
	for i := range count {
		c.Name = fmt.Sprintf("coin%02d", i)
		all = append(all, New(t.Context(), c, shared, logr.Discard()))
	}
	for i, service := range chats {
		all[0].receivers[i].client.Transport = service
	}
	all[0].monitor.client.Transport = chats[0]
	return all
}

func closeAll(all []*Notifier) {
	var closing sync.WaitGroup
	for _, n := range all {
		closing.Go(n.Close)
	}
	closing.Wait()
}

// The limits are those that Discord and Telegram publish for one webhook and for one group.
func TestShutdownNamesEveryPositionWithinTheLimitsOfAService(t *testing.T) {
	for format, refuse := range map[v1alpha1.NotificationFormat]func(*chat, http.ResponseWriter) (int, string){
		v1alpha1.FormatDiscord: func(c *chat, w http.ResponseWriter) (int, string) {
			if wait := max(c.waitFor(5, 2*time.Second), c.waitFor(30, time.Minute)).Seconds(); wait > 0 {
				w.Header().Set("Retry-After", fmt.Sprint(math.Ceil(wait)))
				return 429, fmt.Sprintf(`{"message": "You are being rate limited.", "retry_after": %f}`, wait)
			}
			return 0, ""
		},
		v1alpha1.FormatTelegram: func(c *chat, _ http.ResponseWriter) (int, string) {
			if wait := max(c.waitFor(1, time.Second), c.waitFor(20, time.Minute)).Seconds(); wait > 0 {
				return 429, fmt.Sprintf(`{"ok": false, "parameters": {"retry_after": %.0f}}`, math.Ceil(wait))
			}
			return 0, ""
		},
	} {
		for _, apart := range []time.Duration{300 * time.Millisecond, 2 * time.Second} {
			synctest.Test(t, func(t *testing.T) {
				service := &chat{}
				service.refuse = func(w http.ResponseWriter, _ string) (int, string) { return refuse(service, w) }
				all := agents(t, 20, format, service)
				held := core.State{Position: core.Position{Qty: 123456789, Entry: 2345_670000000}}
				held.Open = &core.Intent{ID: strings.Repeat("f", 32)} // It makes the longest text.
				for _, n := range all {
					n.about.Mode = "Live"
					n.Resume(&held, false)
					n.Started(&held, "")
					time.Sleep(apart)
				}
				var stopping sync.WaitGroup
				for i, n := range all {
					stopping.Go(func() {
						time.Sleep(time.Duration(i) * 20 * time.Millisecond)
						n.Stopped(nil, nil)
						n.Close()
					})
				}
				stopping.Wait()
				got := strings.Join(service.accepted, "")
				if count := strings.Count(got, "nothing watches it now"); count != 20 || service.refused > 0 {
					t.Errorf("%s: want 20 warnings and no refusal, got %d and %d", format, count, service.refused)
				}
				for _, body := range service.accepted {
					var message struct{ Content, Text string }
					err := json.Unmarshal([]byte(body), &message)
					if err != nil || len(message.Content+message.Text) > 2000 {
						t.Errorf("%s: want JSON with at most 2,000 bytes of text, got %s", format, body)
					}
				}
			})
		}
	}
}

func TestSenderWaitsAsLongAsTheServiceAsks(t *testing.T) {
	for name, c := range map[string]struct {
		header, body string
		want         time.Duration
	}{
		"Retry-After":      {"120", "", 2 * time.Minute},
		"Telegram's field": {"", `{"parameters": {"retry_after": 7}}`, 7 * time.Second},
		"no time":          {"", "", time.Minute},
		"a year":           {"31536000", "", time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			service := &chat{}
			service.refuse = func(w http.ResponseWriter, _ string) (int, string) {
				if service.refused > 0 {
					return 0, ""
				}
				w.Header().Set("Retry-After", c.header)
				return 429, c.body
			}
			all := agents(t, 2, v1alpha1.FormatJSON, service)
			begun := time.Now()
			all[0].post(Notification{Event: Bought})
			time.Sleep(time.Second)
			all[1].post(Notification{Event: Halted})
			time.Sleep(2 * time.Hour)
			closeAll(all)
			got := service.arrivals[0].Sub(begun)
			if got != c.want || !strings.Contains(service.accepted[0], "halted") {
				t.Errorf("%s: want the urgent message after %v, got %s after %v",
					name, c.want, service.accepted[0], got)
			}
		})
	}
}

func TestOwnerLearnsWhatStillLastsAfterAQuota(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service := refusesUntil(8*time.Hour, 429, `{"error": "limit reached: daily message quota reached"}`)
		all := agents(t, 20, v1alpha1.FormatNtfy, service)
		var over, lasts problem
		all[0].begin(&over, finding{code: "Over", text: "Over."}, &v1alpha1.Report{}, time.Now())
		all[0].post(Notification{Event: Approval, Text: "Buy?", expires: time.Now().Add(time.Hour)})
		for range 13 {
			for _, n := range all {
				n.post(Notification{Event: Bought, Text: "Bought."})
			}
		}
		time.Sleep(4 * time.Minute)
		synctest.Wait()
		if service.refused > 5 {
			t.Errorf("want at most 5 refused requests in four minutes, got %d", service.refused)
		}
		const quota = "spec.notifications.receivers[0]: " +
			"the service's quota or rate limit is used up, so messages wait; " +
			"it says “limit reached: daily message quota reached”"
		if got := all[19].DeliveryFailure(); got != quota {
			t.Errorf("want %q, got %q", quota, got)
		}
		all[0].end(&over, time.Now())
		all[7].begin(&lasts, finding{code: "Lasts", text: "Lasts."}, &v1alpha1.Report{}, time.Now())
		time.Sleep(9 * time.Hour)
		closeAll(all)
		got := strings.Join(service.accepted, separator)
		if !strings.Contains(service.accepted[0], "Delayed from 1 Jan 00:04:00 UTC – coin07 (Paper ETH/USD): Lasts.") {
			t.Errorf("want the lasting problem in the first request, with its time, got %s", service.accepted[0])
		}
		bought := strings.Count(got, "Bought.")
		dropped := fmt.Sprintf("were dropped: %d.", 13*20-bought)
		if strings.Contains(got, "Over") || strings.Contains(got, "Buy?") || !strings.Contains(got, dropped) {
			t.Errorf("want nothing that is over, and %q, got %s", dropped, got)
		}
	})
}

func TestHeartbeatStopsWhileNoReceiverWorks(t *testing.T) {
	const upgraded = `{"ok": false, "description": "Bad Request: chat -987 of bot12345:s3cr3t was upgraded"}`
	for name, c := range map[string]struct {
		second time.Duration
		silent bool
	}{"both fail": {time.Hour, true}, "one works": {0, false}} {
		synctest.Test(t, func(t *testing.T) {
			first := refusesUntil(2*time.Hour, 400, upgraded)
			all := agents(t, 2, v1alpha1.FormatTelegram, first, refusesUntil(c.second, 429, ""))
			defer closeAll(all)
			beatsWithin := func(d time.Duration) int {
				before := first.heartbeats
				for range d / beatInterval {
					all[1].beat(&v1alpha1.Report{OracleFresh: true})
					time.Sleep(beatInterval)
					synctest.Wait()
				}
				return first.heartbeats - before
			}
			var p problem // Its end leaves no message that could be retried.
			all[0].begin(&p, finding{code: "P", text: "P."}, &v1alpha1.Report{}, time.Now())
			early := beatsWithin(5*time.Minute + beatInterval)
			all[0].end(&p, time.Now())
			late := beatsWithin(30 * time.Minute)
			why := all[1].DeliveryFailure()
			beatsWithin(30 * time.Minute)
			if repaired := beatsWithin(time.Minute); early != 11 || (late == 0) != c.silent || repaired != 2 {
				t.Errorf("%s: want 11 heartbeats, silence %t and 2 heartbeats, got %d, %d and %d",
					name, c.silent, early, late, repaired)
			}
			const wrong = "spec.notifications.receivers[0]: the service refuses with HTTP 400, so check the URL and " +
				"the format; it says “Bad Request: chat -xxx of xxx:xxx was upgraded”"
			if !strings.Contains(why, wrong) || strings.Contains(why, "receivers[1]") != c.silent {
				t.Errorf("%s: want each failing receiver, with %q, got %q", name, wrong, why)
			}
		})
	}
}

func TestWorkingReceiverIsWarnedOnceOfAFailingOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failing := refusesUntil(time.Hour, 404, "")
		working := refusesUntil(0, 0, "")
		all := agents(t, 20, v1alpha1.FormatNtfy, failing, working)
		all[0].post(Notification{Event: Started})
		time.Sleep(time.Minute)
		problems := make([]problem, len(all))
		for i, n := range all {
			n.begin(&problems[i], finding{code: "NotNotifying", text: "Missing."}, &v1alpha1.Report{}, time.Now())
		}
		time.Sleep(2 * time.Hour)
		for i, n := range all {
			n.end(&problems[i], time.Now())
		}
		closeAll(all)
		count := func(c *chat) int { return strings.Count(strings.Join(c.accepted, ""), "Missing.") }
		if count(working) != 2 || count(failing) != 0 {
			t.Errorf("want one warning and one all-clear, at the working receiver, got %q and %q",
				working.accepted, failing.accepted)
		}
	})
}

func TestRefusedMessageBlocksNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service := &chat{refuse: func(_ http.ResponseWriter, body string) (int, string) {
			if strings.Contains(body, `"event":"halted"`) {
				return 400, ""
			}
			return 0, ""
		}}
		all := agents(t, 1, v1alpha1.FormatJSON, service)
		all[0].post(Notification{Event: Halted})
		all[0].post(Notification{Event: Summary})
		time.Sleep(time.Minute)
		closeAll(all)
		var got []Event
		for _, body := range service.accepted {
			var n Notification
			_ = json.Unmarshal([]byte(body), &n) // The comparison shows a failure.
			got = append(got, n.Event)
		}
		if diff := cmp.Diff([]Event{Summary, Delivery}, got); diff != "" || all[0].DeliveryFailure() != "" {
			t.Errorf("want no failure in the end, got %q; the events differ: %s", all[0].DeliveryFailure(), diff)
		}
	})
}

func TestShutdownEndsOnlyAPauseThatTheServiceHasNotNamed(t *testing.T) {
	for _, c := range []struct {
		status int
		body   string
		want   int
	}{{502, "", 1}, {404, "", 1}, {429, "", 1}, {429, `{"parameters": {"retry_after": 100}}`, 0}} {
		synctest.Test(t, func(t *testing.T) {
			service := refusesUntil(70*time.Second, c.status, c.body)
			all := agents(t, 20, v1alpha1.FormatSlack, service)
			all[0].Hung()
			time.Sleep(70 * time.Second)
			closeAll(all)
			if got := len(service.accepted); got != c.want {
				t.Errorf("after HTTP %d %s: want %d accepted requests, got %d", c.status, c.body, c.want, got)
			}
		})
	}
}

// slowChat takes a second for each response, and works on many requests at once.
type slowChat struct{ *chat }

func (c slowChat) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Second)
	return c.chat.RoundTrip(r)
}

func TestShutdownDeliversEveryAgentsEventAsJSON(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service := refusesUntil(0, 0, "")
		all := agents(t, 20, v1alpha1.FormatJSON, service)
		all[0].receivers[0].client.Transport = slowChat{service}
		for _, n := range all {
			n.Hung()
		}
		closeAll(all)
		if got := len(service.accepted); got != 20 {
			t.Errorf("want 20 events, got %d", got)
		}
	})
}

func TestShortRetryAfterDoesNotEndTheBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service := &chat{refuse: func(w http.ResponseWriter, _ string) (int, string) {
			w.Header().Set("Retry-After", "1")
			return 429, ""
		}}
		all := agents(t, 1, v1alpha1.FormatSlack, service)
		all[0].Hung()
		time.Sleep(4 * time.Minute)
		closeAll(all)
		if service.refused > 12 {
			t.Errorf("want at most 12 refused requests, got %d", service.refused)
		}
	})
}

func TestRejectedTextBlocksNoOtherInAChat(t *testing.T) {
	for _, status := range []int{400, 500} {
		synctest.Test(t, func(t *testing.T) {
			service := &chat{refuse: func(_ http.ResponseWriter, body string) (int, string) {
				if strings.Contains(body, "Poison") {
					return status, ""
				}
				return 0, ""
			}}
			all := agents(t, 1, v1alpha1.FormatDiscord, service)
			for _, text := range []string{"First.", "Poison.", "Third."} {
				all[0].post(Notification{Event: Bought, Text: text})
			}
			time.Sleep(time.Minute)
			all[0].post(Notification{Event: Stopped, Text: "Last."})
			closeAll(all)
			got := strings.Join(service.accepted, "")
			for _, want := range []string{"First.", "Third.", "Last."} {
				if strings.Count(got, want) != 1 {
					t.Errorf("after HTTP %d: want %q once, got %s", status, want, got)
				}
			}
		})
	}
}

func TestAllClearIsNotSentAfterTheNextWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var status int
		service := &chat{refuse: func(http.ResponseWriter, string) (int, string) { return status, "" }}
		all := agents(t, 1, v1alpha1.FormatJSON, service)
		setStatus := func(to int) {
			time.Sleep(time.Minute)
			service.mu.Lock()
			defer service.mu.Unlock()
			status = to
		}
		var first, second problem
		all[0].begin(&first, finding{code: "P", text: "P."}, &v1alpha1.Report{}, time.Now())
		setStatus(404)
		all[0].end(&first, time.Now())
		time.Sleep(time.Hour)
		all[0].begin(&second, finding{code: "P", text: "P."}, &v1alpha1.Report{}, time.Now())
		setStatus(0)
		time.Sleep(time.Hour)
		closeAll(all)
		if last := service.accepted[len(service.accepted)-1]; !strings.Contains(last, `"event":"problem"`) {
			t.Errorf("want the warning last, got %q", service.accepted)
		}
	})
}

func TestFailingServerIsStillTriedAfterItsWarningHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := agents(t, 1, v1alpha1.FormatSlack, refusesUntil(time.Hour, 502, ""))
		defer closeAll(all)
		var p problem
		all[0].begin(&p, finding{code: "P", text: "P."}, &v1alpha1.Report{}, time.Now())
		time.Sleep(time.Minute)
		all[0].end(&p, time.Now())
		time.Sleep(10 * time.Minute)
		during := all[0].unheard()
		time.Sleep(time.Hour)
		if after := all[0].unheard(); !during || after {
			t.Errorf("want no heartbeat during the failure only, got unheard %t and then %t", during, after)
		}
	})
}

func TestQuoteOfAServiceHasNoSecret(t *testing.T) {
	for _, c := range []struct{ address, said, want string }{
		{"https://a.example/hook?s3cr3tKey", "no s3cr3tKey", "no xxx"},
		{"https://a.example/?k=se3cret;v=2", "no se3cret", "no xxx"},
		{"https://a.example/?key=a%2Dsecret", "no a-secret or a%2Dsecret", "no a-xxx or a%xxx"},
		{"https://a.example/mytopic7", "no MYTOPIC7", "no xxx"},
		{"https://:hunter2@a.example/", "Basic Omh1bnRlcjI=", "Basic xxx="},
		{"https://a.example/bot123:abc?chat_id=1", "bot was blocked in the chat", "bot was blocked in the chat"},
	} {
		u, err := url.Parse(c.address)
		if got := withoutSecrets(c.said, u); err != nil || got != c.want {
			t.Errorf("%s: want %q, got %q and %v", c.address, c.want, got, err)
		}
	}
}

func TestHaltIsRememberedOnlyIfItsMessageHasArrived(t *testing.T) {
	for failsFor, want := range map[time.Duration]bool{0: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			n := agents(t, 1, v1alpha1.FormatSlack, refusesUntil(failsFor, 502, ""))[0]
			n.haltFile = t.TempDir() + "/halt"
			n.Stopped(nil, &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: io.EOF})
			n.Close()
			if got := n.announcedHalt(); (got != "") != want {
				t.Errorf("with a receiver that fails for %v: want a stored halt %t, got %q", failsFor, want, got)
			}
		})
	}
}

func TestMessageIsNotDroppedAtItsFirstRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service := &chat{}
		service.refuse = func(http.ResponseWriter, string) (int, string) {
			if len(service.accepted) == 1 && service.refused == 0 {
				return 403, ""
			}
			return 0, ""
		}
		all := agents(t, 1, v1alpha1.FormatJSON, service)
		all[0].post(Notification{Event: Bought})
		all[0].post(Notification{Event: Sold})
		time.Sleep(time.Minute)
		closeAll(all)
		if got := service.accepted; len(got) != 2 || !strings.Contains(got[1], `"event":"sold"`) {
			t.Errorf("want the buy and the sale, got %q", got)
		}
	})
}

func TestOnlyDiscordIsAskedToConfirmAMessage(t *testing.T) {
	for format, want := range map[v1alpha1.NotificationFormat]string{
		v1alpha1.FormatDiscord:  "chat_id=-987&wait=true",
		v1alpha1.FormatTelegram: "chat_id=-987",
	} {
		synctest.Test(t, func(t *testing.T) {
			service := refusesUntil(0, 0, "")
			all := agents(t, 1, format, service)
			all[0].post(Notification{Event: Problem, Text: "a problem"})
			closeAll(all)
			if service.query != want {
				t.Errorf("%s: want the query %s, got %s", format, want, service.query)
			}
		})
	}
}
