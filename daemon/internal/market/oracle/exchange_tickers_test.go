package oracle

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// recipes returns the sources of docs/trading/prices.md.
func recipes(t *testing.T) []config.Source {
	t.Helper()
	page, err := os.ReadFile("../../../../docs/trading/prices.md")
	if err != nil {
		t.Fatal(err)
	}
	spec := configtest.Simulated + "oracle:\n sources:\n"
	for _, after := range strings.Split(string(page), "```yaml\n")[1:] {
		block, _, _ := strings.Cut(after, "```")
		for line := range strings.Lines(block) {
			spec += "  " + line
		}
	}
	sources := configtest.New(t, config.Machine{}, spec).Oracle.Sources
	if len(sources) < 5 {
		t.Fatalf("expected at least 5 recipes, found %d", len(sources))
	}
	return sources
}

// TestEachExchangesRecipe asks a local server instead of the exchange. The server answers only the
// recipe's path and query. Its documents were written by hand after the exchange's documentation,
// and so were its refusals.
func TestEachExchangesRecipe(t *testing.T) {
	type refusal struct {
		status       int
		header, body string
		want         string
	}
	file := recipes(t)
	exchanges := map[string]struct {
		bid, ask  string
		published int64 // 0 is the time of receipt
		refusals  []refusal
	}{
		"kraken": {"2466.8", "2466.9", 0, []refusal{
			{200, "", `{"error":["EQuery:Unknown asset pair"]}`, "price: the response lacks the field $.result"},
			{200, "", `{"error":["EAPI:Rate limit exceeded"]}`, "ratelimit: EAPI:Rate limit exceeded"},
		}},
		"coinbase": {"2466.83", "2466.91", 1_724_826_309_833, []refusal{
			{200, "", `{"bids":[],"asks":[]}`, "price: the response lacks the field $.bids[0]"},
			{404, "", `{"message":"NotFound"}`, "status: the reply was HTTP 404"},
			{429, "", `{"message":"Public rate limit exceeded"}`, "ratelimit: the reply was HTTP 429"},
		}},
		"binance": {"2466.79", "2466.8", 0, []refusal{
			{400, "", `{"code":-1121,"msg":"Invalid symbol."}`, "status: the reply was HTTP 400"},
			{429, "10", `{"code":-1003,"msg":"Too many requests."}`, "ratelimit: the reply was HTTP 429"},
			{418, "120", `{"code":-1003,"msg":"Way too many requests; IP banned."}`,
				"ratelimit: the reply was HTTP 418"},
			{200, "", `{"bidPrice":"2466.79","askPrice":"0.00000000"}`, "price: expected above 0, found 0"},
			{200, "", `{"bidPrice":"0.0000000004","askPrice":"0.0000000005"}`,
				"price: expected at least 0.000000001, found less"},
		}},
		"bitstamp": {"2466.8", "2467.1", 1_724_826_309_000, []refusal{
			{404, "", `{"status":"error","reason":"not found"}`, "status: the reply was HTTP 404"},
			{200, "", `{"timestamp":"1724826309","bid":null}`,
				"price: expected a number or a string at $.bid, found null"},
		}},
	}
	for _, source := range file {
		exchange, there := exchanges[source.Name]
		if !there {
			continue
		}
		delete(exchanges, source.Name)
		good, err := os.ReadFile(filepath.Join("testdata", "recipes", source.Name+".json"))
		if err != nil {
			t.Fatal(err)
		}
		wanted, err := url.Parse(source.HTTP.URL)
		if err != nil {
			t.Fatal(err)
		}
		ask := func(answer refusal) Quote {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != wanted.Path || !reflect.DeepEqual(r.URL.Query(), wanted.Query()) {
					t.Errorf("%s: expected to be asked for %s, found %s", source.Name, wanted.RequestURI(), r.URL)
				}
				if answer.header != "" {
					w.Header().Set("Retry-After", answer.header)
				}
				w.WriteHeader(answer.status)
				_, _ = w.Write([]byte(answer.body))
			}))
			defer server.Close()
			here := source
			here.HTTP = &config.HTTPSource{
				URL:  server.URL + wanted.RequestURI(),
				Bid:  source.HTTP.Bid,
				Ask:  source.HTTP.Ask,
				Time: source.HTTP.Time,
			}
			sources, err := New([]config.Source{here})
			if err != nil {
				t.Fatal(err)
			}
			return sources[0].Poll(t.Context(), 1, 1_724_826_310_000)
		}
		t.Run(source.Name, func(t *testing.T) {
			q := ask(refusal{status: http.StatusOK, body: string(good)})
			if exchange.published == 0 {
				exchange.published = q.Received
			}
			if q.Err != "" || q.Price != fixed.MustParse(exchange.bid) || q.Ask != fixed.MustParse(exchange.ask) ||
				q.Published != exchange.published {
				t.Errorf("expected %s to %s at %d, found %+v", exchange.bid, exchange.ask, exchange.published, q)
			}
			for _, r := range exchange.refusals {
				if q := ask(r); q.Err != r.want || q.Price != 0 {
					t.Errorf("%d %s: expected %q, found %+v", r.status, r.body, r.want, q)
				}
			}
		})
	}
	for name := range exchanges {
		t.Errorf("%s: expected a recipe in docs/trading/prices.md, found none", name)
	}
}
