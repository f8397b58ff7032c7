package oracle

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/timestamp"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// The paths of the Hermes API.
const (
	hermesLatest = "v2/updates/price/latest"
	hermesStream = "v2/updates/price/stream"
)

// quietFor is the stream's idle timeout. Hermes sends several prices a second, so a connection that
// is quiet for longer is dead.
const quietFor = 15 * time.Second

var hermesBackoff = remote.Backoff{First: 500 * time.Millisecond, Longest: 30 * time.Second, Growth: 2, Jitter: 0.5}

// pyth reads one Pyth feed from a Hermes server.
type pyth struct {
	name, feed string
	url        string // of the document, or of the stream
	maxBps     int64
	token      credential.File // empty if the server requires none
	client     *http.Client
}

// newPyth creates the source, which either subscribes to the stream or sends a request at every
// poll.
func newPyth(name string, c config.PythSource) (Source, error) {
	base, err := url.Parse(c.URL)
	if err != nil || base.Host == "" {
		return nil, errors.New("pyth.url must be an http or https URL")
	}
	path := hermesLatest
	if c.Stream {
		path = hermesStream
	}
	at := base.JoinPath(path)
	query := at.Query() // preserves the URL's own parameters
	query.Set("ids[]", "0x"+c.Feed)
	query.Set("parsed", "true")
	at.RawQuery = query.Encode()
	p := &pyth{
		name:   name,
		feed:   c.Feed,
		url:    at.String(),
		maxBps: c.MaxConfidenceBps,
		token:  c.TokenFile,
		client: httpx.NewClient(),
	}
	if c.Stream {
		return remote.NewStream(p, hermesBackoff), nil
	}
	return remote.New(p), nil
}

// Name implements remote.Fetcher and remote.Listener.
func (p *pyth) Name() string { return p.name }

// Fetch implements remote.Fetcher.
func (p *pyth) Fetch(ctx context.Context, nowMS int64) (Quote, *remote.Failure) {
	header, failure := p.header()
	if failure != nil {
		return Quote{Received: nowMS}, failure
	}
	began := time.Now()
	document, failure := remote.Get(ctx, p.client, p.url, header)
	q := timedQuote(nowMS, began, document.ServerMS)
	if failure != nil {
		return q, failure
	}
	return p.read(q, document.Body)
}

// Listen implements remote.Listener.
func (p *pyth) Listen(ctx context.Context, onQuote func(Quote, *remote.Failure)) *remote.Failure {
	header, failure := p.header()
	if failure != nil {
		return failure
	}
	header.Set("Accept", "text/event-stream")
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	quiet := time.AfterFunc(quietFor, func() { cancel(errQuiet) })
	defer quiet.Stop()
	// Ignore the server's Date header: it gives the connection time, which soon goes stale.
	response, _, failure := remote.Open(ctx, p.client, p.url, header)
	if failure != nil {
		return failure
	}
	defer func() { _ = response.Body.Close() }()
	if kind := response.Header.Get("Content-Type"); !strings.HasPrefix(kind, "text/event-stream") {
		return &remote.Failure{
			Code:   remote.Status,
			Detail: "expected an event stream (text/event-stream), found a different content type",
		}
	}
	failure = events(response.Body, func(data []byte) *remote.Failure {
		quiet.Reset(quietFor)
		q, failure := p.read(Quote{}, data)
		onQuote(q, failure)
		if failure != nil && !failure.Responded {
			return failure // not the data that was requested: reconnect
		}
		return nil
	})
	if errors.Is(context.Cause(ctx), errQuiet) {
		return &remote.Failure{Code: remote.Deadline, Detail: errQuiet.Error()}
	}
	return failure
}

var errQuiet = fmt.Errorf("no data for %v", quietFor)

// header returns a header with the token. The token is read each time, so that a rotation takes
// effect immediately.
func (p *pyth) header() (http.Header, *remote.Failure) {
	header := http.Header{}
	if p.token == "" {
		return header, nil
	}
	token, err := p.token.Token(p.url)
	if err != nil {
		return nil, remote.Failed(remote.Credentials, err)
	}
	header.Set("Authorization", "Bearer "+token.Reveal())
	return header, nil
}

// update is the part of Hermes' PriceUpdate that is read. Documents and events have the same form.
type update struct {
	Parsed []struct {
		ID    string `json:"id"`
		Price struct {
			Price       string      `json:"price"`
			Conf        string      `json:"conf"`
			Expo        json.Number `json:"expo"`
			PublishTime json.Number `json:"publish_time"`
		} `json:"price"`
	} `json:"parsed"`
}

// read fills q from an update of the feed.
func (p *pyth) read(q Quote, body []byte) (Quote, *remote.Failure) {
	var u update
	if err := json.Unmarshal(body, &u); err != nil {
		return q, remote.Failed(remote.JSON, describeJSONError(err))
	}
	if len(u.Parsed) != 1 {
		return q, remote.Failed(remote.JSON, fmt.Errorf("expected one parsed price, found %d", len(u.Parsed)))
	}
	update := u.Parsed[0]
	if id := strings.ToLower(strings.TrimPrefix(update.ID, "0x")); id != p.feed {
		return q, remote.Failed(remote.Price, fmt.Errorf("expected feed %s, found another one", p.feed))
	}
	price, confidence, failure := p.price(update.Price.Price, update.Price.Conf, update.Price.Expo.String())
	if failure != nil {
		return q, failure
	}
	published, ok := timestamp.Parse(update.Price.PublishTime.String())
	if !ok {
		return q, remote.Failed(remote.Time, errors.New("publish_time must be in Unix seconds"))
	}
	q.Price = price
	q.Confidence = confidence
	q.Published = published
	return q, nil
}

// price reads price and confidence, each a whole number times ten to the exponent. It rejects a
// confidence interval that is too wide. Digits beyond the ninth after the point are dropped from
// the price, and round the confidence up. So rounding never admits a price that is too uncertain.
func (p *pyth) price(text, conf, expo string) (price, confidence fixed.Value, f *remote.Failure) {
	failed := func(code remote.Code, format string, args ...any) (fixed.Value, fixed.Value, *remote.Failure) {
		return 0, 0, remote.Failed(code, fmt.Errorf(format, args...))
	}
	price, err := scaled(text, expo, false)
	if err != nil {
		return failed(remote.Price, "%w", err)
	}
	if price <= 0 {
		return failed(remote.Price, "%w", notAPrice(text+"e"+expo, price))
	}
	confidence, err = scaled(conf, expo, true)
	if err != nil {
		return failed(remote.Confidence, "%w", err)
	}
	if confidence < 0 {
		return failed(remote.Confidence, "expected at least 0, found %s", confidence)
	}
	bps, err := fixed.MulDiv(confidence, fixed.BpsScale, price, fixed.Ceil)
	if err == nil && int64(bps) <= p.maxBps {
		return price, confidence, nil
	}
	f = remote.Failed(remote.Confidence, fmt.Errorf("expected at most %d bps of %s, found %s",
		p.maxBps, price, confidence))
	f.Responded = true
	return 0, 0, f
}

// scaled returns a whole number times ten to the exponent, rounded down to a unit of 1e-9, or up on
// request.
func scaled(whole, expo string, up bool) (fixed.Value, error) {
	if whole == "" || strings.Trim(strings.TrimPrefix(whole, "-"), "0123456789") != "" {
		return 0, errors.New("expected an integer")
	}
	text := whole + "e" + expo
	v, err := fixed.ParseTruncate(text)
	if err != nil || !up {
		return v, err
	}
	if _, err := fixed.ParseJSONNumber(text); errors.Is(err, fixed.ErrPrecision) {
		return v.Add(1)
	}
	return v, nil
}
