package oracle

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/timestamp"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// httpSource fetches a JSON document.
type httpSource struct {
	name              string
	secret            credential.Dir
	url               string // may contain $(KEY), as may the headers
	headers           map[string]string
	price             *path // the bid, if there is an ask
	ask, time, volume *path // each may be nil
	client            *http.Client
	cacheAge          cacheAge
}

func newHTTP(name string, c config.HTTPSource) (*httpSource, error) {
	s := &httpSource{name: name, secret: c.Secret, url: c.URL, headers: c.Headers, client: httpx.NewClient()}
	for _, p := range []struct {
		key, text string
		into      **path
	}{
		{"price", c.Price, &s.price},
		{"bid", c.Bid, &s.price},
		{"ask", c.Ask, &s.ask},
		{"time", c.Time, &s.time},
		{"volume", c.Volume, &s.volume},
	} {
		if p.text == "" && (p.key != "price" || c.Bid != "") {
			continue
		}
		parsed, err := parsePath(p.text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.key, err)
		}
		*p.into = &parsed
	}
	return s, nil
}

// Name implements remote.Fetcher.
func (s *httpSource) Name() string { return s.name }

// Fetch implements remote.Fetcher.
func (s *httpSource) Fetch(ctx context.Context, nowMS int64) (Quote, *remote.Failure) {
	url, header, err := s.secret.Request(s.url, s.headers)
	if err != nil {
		return Quote{Received: nowMS}, remote.Failed(remote.Credentials, err)
	}
	began := time.Now()
	document, failure := remote.Get(ctx, s.client, url.Reveal(), header.Reveal())
	q := timedQuote(nowMS, began, document.ServerMS)
	if failure != nil {
		return q, failure
	}
	q, failure = s.read(q, document.Body)
	if failure == nil && s.time == nil {
		q.Published -= s.cacheAge.of(document, q.Received).Milliseconds()
	}
	return q, failure
}

// timedQuote returns a quote for a response that has just arrived, with only its times set. Latency
// is measured on the monotonic clock, so a wall clock step does not affect it.
func timedQuote(nowMS int64, began time.Time, serverMS int64) Quote {
	q := Quote{Received: nowMS + time.Since(began).Milliseconds(), Server: serverMS}
	if serverMS != 0 {
		q.Asked = nowMS
	}
	return q
}

// read fills q from the document.
func (s *httpSource) read(q Quote, body []byte) (Quote, *remote.Failure) {
	document, err := decode(body)
	if err != nil {
		return q, remote.Failed(remote.JSON, err)
	}
	var ask fixed.Value
	price, err := priceIn(document, *s.price)
	if err == nil && s.ask != nil {
		ask, err = priceIn(document, *s.ask)
	}
	if err != nil {
		return q, remote.Failed(remote.Price, err)
	}
	published := q.Received
	volume := fixed.Value(0)
	if s.time != nil {
		if published, err = timeIn(document, *s.time); err != nil {
			return q, remote.Failed(remote.Time, err)
		}
	}
	if s.volume != nil {
		if volume, err = amountIn(document, *s.volume); err == nil && volume < 0 {
			err = fmt.Errorf("expected at least 0, found %s", volume)
		}
		if err != nil {
			return q, remote.Failed(remote.Volume, err)
		}
	}
	q.Price = price
	q.Ask = ask
	q.Published = published
	q.Volume = volume
	return q, nil
}

// decode keeps the digits of numbers as they are written. It rejects anything after the document.
func decode(body []byte) (document any, err error) {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(&document); err != nil {
		return nil, describeJSONError(err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("unexpected data after the JSON document, at byte %d", decoder.InputOffset())
	}
	return document, nil
}

// describeJSONError describes where a document is malformed without quoting it, as Go's own errors
// would.
func describeJSONError(err error) error {
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	switch {
	case errors.As(err, &syntax) && syntax.Error() != "unexpected end of JSON input":
		return fmt.Errorf("invalid JSON at byte %d", syntax.Offset)
	case errors.As(err, &kind):
		return fmt.Errorf("unexpected value type at %s", kind.Field)
	}
	return errors.New("the JSON document is truncated")
}

// priceIn returns the positive price at p, truncated to nine decimals. Core refuses to buy at
// prices so small that the truncation matters.
func priceIn(document any, p path) (fixed.Value, error) {
	price, err := amountIn(document, p)
	if err != nil || price > 0 {
		return price, err
	}
	text, _ := p.textIn(document) // amountIn has read it
	return 0, notAPrice(text, price)
}

// notAPrice returns the error for a number whose text was read as v, which is 0 or less.
func notAPrice(text string, v fixed.Value) error {
	if _, err := fixed.ParseJSONNumber(text); v == 0 && errors.Is(err, fixed.ErrPrecision) {
		return errors.New("expected at least 0.000000001, found less")
	}
	return fmt.Errorf("expected above 0, found %s", v)
}

func amountIn(document any, p path) (fixed.Value, error) {
	text, err := p.textIn(document)
	if err != nil {
		return 0, err
	}
	v, err := fixed.ParseTruncate(text)
	if err != nil {
		return 0, fmt.Errorf("at %s: %w", p.text, err)
	}
	return v, nil
}

func timeIn(document any, p path) (unixMS int64, err error) {
	text, err := p.textIn(document)
	if err != nil {
		return 0, err
	}
	ms, ok := timestamp.Parse(text)
	if !ok {
		return 0, fmt.Errorf("expected Unix seconds, milliseconds or RFC 3339 at %s", p.text)
	}
	return ms, nil
}
