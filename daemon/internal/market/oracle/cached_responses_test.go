package oracle

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// handlerTransport serves requests without a network, so that a test can use virtual time.
type handlerTransport struct{ http.HandlerFunc }

func (h handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	h.ServeHTTP(recorder, r)
	return recorder.Result(), nil
}

func TestPriceAgeFollowsCacheHeadersAndNoClock(t *testing.T) {
	const hour = time.Hour
	for _, c := range []struct {
		name string
		// age is the header. The header Date is off by skew, and stands still if frozen is set.
		age           string
		skew          time.Duration
		frozen, moves bool
		// growing is the first Age in seconds, if that header grows. settles ends the moves after two responses.
		growing int
		settles bool
		// ourSkew is the error of our own clock, and timePath is http.time.
		ourSkew  time.Duration
		timePath string
		// want is the age of the last of the responses, which are 10 s apart. There are ten by default.
		responses int
		want      time.Duration
	}{
		{name: "no cache"},
		{name: "a CDN that keeps a response for seconds", age: "5", want: 5 * time.Second},
		{name: "a cache that writes its own Date", growing: 600, want: 690 * time.Second},
		{name: "a cache that lags behind", growing: 600, moves: true, want: 690 * time.Second},
		{name: "a cache with the old Date", growing: 3600, skew: -hour, frozen: true, want: hour + 90*time.Second},
		{name: "a cache whose next copy is as old", age: "10", moves: true, want: 10 * time.Second},
		{name: "a constant Age", age: "600", moves: true},
		{name: "a constant Age and a quiet market", age: "600"},
		{name: "a constant Age in a cached copy", age: "600", frozen: true, want: 88 * time.Second},
		{name: "a cache without Age", frozen: true, want: 88 * time.Second},
		{name: "a malformed Age", age: "-600"},
		{name: "a huge Age", age: "99999999999999999999", responses: 1, want: (1<<32 - 1) * time.Second},
		{name: "a slow server clock and a quiet market", skew: -hour},
		{name: "a fast server clock", skew: hour},
		{name: "a server clock that stands still", frozen: true, moves: true},
		{name: "an Age that a cache has computed from a slow clock", age: "3600", skew: -hour, moves: true},
		{name: "a slow clock behind a cache, and a quiet market", growing: 3600, skew: -2 * hour},
		{name: "a clock that stands still, and then a quiet market", frozen: true, moves: true, settles: true},
		{name: "our clock is fast", ourSkew: hour},
		{name: "our clock is slow", ourSkew: -hour},
		{name: "the document has a time", age: "600", timePath: "$.time", moves: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			source, err := newHTTP("a", config.HTTPSource{URL: "https://a.example", Price: "$.price", Time: c.timePath})
			if err != nil {
				t.Fatal(err)
			}
			changed := time.Now()
			dated := changed
			first := changed
			source.client.Transport = handlerTransport{func(w http.ResponseWriter, _ *http.Request) {
				elapsed := time.Since(first)
				if c.moves && (!c.settles || elapsed <= 10*time.Second) {
					changed = time.Now()
				}
				if !c.frozen {
					dated = time.Now()
				}
				w.Header().Set("Date", dated.Add(c.skew).UTC().Format(http.TimeFormat))
				w.Header().Set("Age", c.age)
				if c.growing > 0 {
					w.Header().Set("Age", strconv.Itoa(c.growing+int(elapsed.Seconds())))
				}
				fmt.Fprintf(w, `{"price": %d, "time": %d}`, 2000+changed.Unix()%1000, changed.Unix())
			}}
			var got time.Duration
			for range cmp.Or(c.responses, 10) {
				nowMS := time.Now().Add(c.ourSkew).UnixMilli()
				q, failure := source.Fetch(t.Context(), nowMS)
				if failure != nil {
					t.Fatal(failure)
				}
				got = time.Duration(q.AgeMS(nowMS)) * time.Millisecond
				time.Sleep(10 * time.Second)
			}
			if got != c.want {
				t.Errorf("%s: want an age of %v, got %v", c.name, c.want, got)
			}
		})
	}
}
