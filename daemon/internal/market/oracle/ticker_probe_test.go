package oracle_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

func TestTryTickerRecognizesAnUnknownMarket(t *testing.T) {
	for name, c := range map[string]struct {
		status  int
		body    string
		unknown bool
	}{
		"Binance":            {400, `{"code":-1121,"msg":"Invalid symbol."}`, true},
		"Kraken":             {200, `{"error":["EQuery:Unknown asset pair"]}`, true},
		"Kraken, delisted":   {200, `{"error":["EQuery:Invalid asset pair"]}`, true},
		"Coinbase":           {404, `{"message":"NotFound"}`, true},
		"Coinbase, delisted": {400, `{"message":"Not allowed for delisted products"}`, true},
		"Bitstamp":           {200, "[" + strings.Repeat(`{"bid": "1", "pair": "BTC/USD"},`, 3000) + "{}]", true},
		"maintenance":        {200, `{"error":["EService:Unavailable"]}`, false},
		"a trading break":    {200, `{"bid":"0.00"}`, false},
		"a rate limit":       {429, `{"code":-1003}`, false},
		"another country":    {451, `{"code":0}`, false},
		"a server error":     {503, `{"code":-1121}`, false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.body)
		}))
		err := oracle.TryTicker(t.Context(), &config.HTTPSource{URL: server.URL, Price: "$.bid"})
		server.Close()
		if err == nil || errors.Is(err, oracle.ErrUnknownMarket) != c.unknown {
			t.Errorf("%s: want an error, with unknown=%v, got %v", name, c.unknown, err)
		}
	}
}
