package oracle

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"regexp"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// ErrUnknownMarket means that a ticker has responded as exchanges do to a market that they don't list.
// A proxy can respond like that too, so package listing confirms it.
var ErrUnknownMarket = errors.New("the market is unknown")

// unknownMarket matches the errors of Kraken, Binance and Coinbase.
var unknownMarket = regexp.MustCompile(
	`EQuery: ?(Unknown|Invalid) asset pair|"code": ?-1121\b|Not allowed for delisted products`)

// TryTicker requests a config.Ticker once. It returns nil for a price, or else ErrUnknownMarket or a
// *remote.Failure.
func TryTicker(ctx context.Context, ticker *config.HTTPSource) error {
	source, err := newHTTP("ticker", *ticker)
	if err != nil {
		return err
	}
	defer source.client.CloseIdleConnections()
	response, failure := remote.Send(ctx, source.client, ticker.URL, nil)
	if failure != nil {
		return failure
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, remote.MaxDocumentBytes))
	switch {
	case err != nil:
		return remote.Worded(err)
	case deniesMarket(response.StatusCode, body):
		return ErrUnknownMarket
	case response.StatusCode != http.StatusOK:
		return remote.StatusFailure(response)
	}
	if _, failure := source.read(Quote{}, body); failure != nil {
		return failure
	}
	return nil
}

func deniesMarket(status int, body []byte) bool {
	switch status {
	case http.StatusNotFound:
		return true
	case http.StatusOK, http.StatusBadRequest:
		// Bitstamp ignores an unknown market, and responds with the tickers of all markets.
		allTickers := bytes.HasPrefix(body, []byte("[")) && bytes.Contains(body, []byte(`"pair"`))
		return allTickers || unknownMarket.Match(body)
	}
	return false
}
