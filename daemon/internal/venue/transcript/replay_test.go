package transcript_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

var update = flag.Bool("update", false, "write the simulated transcripts in testdata")

// player is an exchange that responds from a transcript. A request gets the current call's next response
// of its endpoint, or else the latest one. So a client may cache more or less than the recorded one did.
type player struct {
	mu           sync.Mutex
	past, coming []transcript.Request
	differences  []string
}

func (p *player) begin(c transcript.Call) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.past = append(p.past, p.coming...)
	p.coming = slices.Clone(c.Requests)
}

// terms are the parameters of an order that must be those that the exchange saw.
var terms = strings.Fields(`type side ordertype volume quantity price price2 stopPrice timeinforce timeInForce
	order_qty limit_price trigger_price`)

func (p *player) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	same := func(x transcript.Request) bool { return x.Endpoint == r.Method+" "+r.URL.Path }
	if i := slices.IndexFunc(p.coming, same); i >= 0 {
		p.past = append(p.past, p.coming[i])
		p.coming = slices.Delete(p.coming, i, i+1)
	}
	for _, x := range slices.Backward(p.past) {
		if !same(x) {
			continue
		}
		params, _ := url.ParseQuery(strings.ReplaceAll(x.Params, " ", "&"))
		for _, name := range terms {
			if got := r.FormValue(name); got != params.Get(name) {
				p.differences = append(p.differences, fmt.Sprintf("want %s, got %s=%s", x.Params, name, got))
			}
		}
		if x.Status == 0 {
			break
		}
		w.WriteHeader(x.Status)
		fmt.Fprint(w, string(x.Body), x.Malformed)
		return
	}
	w.WriteHeader(http.StatusBadGateway)
}

// replay makes a file's calls, and returns where our client differs from it.
func replay(t *testing.T, f transcript.File) (differences []string) {
	if _, known := markets[f.Venue]; !known || len(f.Calls) == 0 {
		t.Fatalf("want calls of kraken or binance, got %d of %q", len(f.Calls), f.Venue)
	}
	clock := new(agenttest.Clock)
	exchange := new(player)
	clients := map[int]client{}
	ctx := t.Context()
	for i, c := range f.Calls {
		clock.Advance(time.UnixMilli(c.MS).Sub(clock.Now()))
		if clients[c.Client] == nil {
			clients[c.Client] = connect(t, f.Market, clock, exchange)
		}
		v := clients[c.Client]
		exchange.begin(c)
		expect := func(same bool, want, got any) {
			if !same {
				differences = append(differences,
					fmt.Sprintf("call %d, %s in step %q: want %+v, got %+v", i, c.Method, c.Step, want, got))
			}
		}
		expectStatus := func(got venue.OrderStatus) {
			same := got.Result == c.Status.Result && slices.Equal(got.Fills, c.Status.Fills)
			expect(same && reflect.DeepEqual(got.Changed, c.Status.Changed), c.Status, got)
		}
		expectList := func(_ any, err error) { expect((err == nil) == (c.Err == ""), c.Err, err) }
		switch c.Method {
		case "":
		case "Do":
			expectStatus(v.Do(ctx, *c.Order))
		case "Query":
			expectStatus(v.Query(ctx, *c.Order))
		case "Cancel":
			expectStatus(v.Cancel(ctx, *c.Order))
		case "OpenOrders":
			expectList(v.OpenOrders(ctx))
		case "OrdersSince":
			expectList(v.OrdersSince(ctx, f.Calls[0].MS)) // a list resumes only for the same time
		case "Account":
			a := v.Account(ctx)
			expect((a.Err == "") == (c.Err == ""), c.Err, a.Err)
			got := core.Account{Base: a.Base, Quote: a.Quote, Held: a.Held, Lot: a.Lot}
			expect(got == *c.Account, c.Account, got)
		default:
			t.Fatalf("call %d has the unknown method %q", i, c.Method)
		}
	}
	exchange.mu.Lock()
	defer exchange.mu.Unlock()
	return append(differences, exchange.differences...)
}

func TestNewTranscriptReplaysAndAChangedOneDoesNot(t *testing.T) {
	for name := range markets {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			r := newRig(t, name, nil)
			record := transcript.New()
			r.Record(record)
			record.Step("buy")
			r.Account(ctx)
			results := []core.Result{r.Do(ctx, r.buy()).Result}
			record.Step("stop")
			stop := r.order(core.Sell, "0.09", "1800")
			stop.Trigger = val("1900")
			stop.Urgent = true
			results = append(results, r.Do(ctx, stop).Result, r.Query(ctx, stop).Result)
			r.OpenOrders(ctx)
			record.Step("sell a part")
			results = append(results, r.Cancel(ctx, stop).Result, r.Do(ctx, r.order(core.Sell, "0.04", "1990")).Result)
			record.Step("move stop")
			stop = r.order(core.Sell, "0.05", "1800")
			stop.Trigger = val("1900")
			results = append(results, r.Do(ctx, stop).Result)
			stop.Next = r.order(core.Sell, "0.05", "1850").Action
			stop.Next.Trigger = val("1950")
			results = append(results, r.Cancel(ctx, stop).Result)
			record.Step("sell")
			stop.Action = stop.Next
			stop.Next = r.order(core.Sell, "0.05", "1990").Action
			results = append(results, r.Cancel(ctx, stop).Result)
			r.Account(ctx)
			want := []core.Result{
				core.Filled, core.Pending, core.Pending, core.Cancelled, core.Filled,
				core.Pending, core.Pending, core.Filled,
			}
			if !slices.Equal(results, want) {
				t.Fatalf("want %v, got %v", want, results)
			}
			f, text := read(t, written(t, record))
			if differences := replay(t, f); differences != nil {
				t.Fatal(differences)
			}
			if *update {
				f.Simulated = true
				content, _ := json.MarshalIndent(f, "", " ")
				check(t, os.WriteFile("testdata/simulated-"+name+".json", append(content, '\n'), 0o600))
			}
			text = strings.NewReplacer(`"cost": "`, `"cost": "1`, `"commission": "`, `"commission": "1`).Replace(text)
			check(t, json.Unmarshal([]byte(text), &f))
			if replay(t, f) == nil {
				t.Error("want a difference after the costs were changed, got none")
			}
		})
	}
}

func TestRecordedTranscriptsReplay(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*")
	if len(paths) == 0 {
		t.Fatal("want transcripts in testdata, got none")
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			f, _ := read(t, path)
			for _, difference := range replay(t, f) {
				t.Error(difference)
			}
		})
	}
}
