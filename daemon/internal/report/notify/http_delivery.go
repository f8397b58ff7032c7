package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/ratelimit"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// This file makes single requests to a receiver or to the heartbeat's URL, and explains their failures.

const (
	// requestTimeout bounds one request.
	requestTimeout = 15 * time.Second
	// errorBytes is how much of a failed response is read.
	errorBytes = 4 << 10
)

// endpoint makes requests to one URL. It is safe for concurrent use.
type endpoint struct {
	config.Endpoint
	client *http.Client
}

func newEndpoint(c config.Endpoint) endpoint {
	client := httpx.NewClient()
	// A redirect may turn a POST into a GET, which succeeds and delivers nothing.
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return endpoint{Endpoint: c, client: client}
}

// destination identifies where the endpoint's notifications arrive. Several agents may share it.
func (e *endpoint) destination() string { return string(e.Format) + e.Key() }

// addressDigest identifies the endpoint's present URL. It is zero if that can't be read.
func (e *endpoint) addressDigest() (digest [sha256.Size]byte) {
	if address, err := e.Address(); err == nil {
		digest = sha256.Sum256([]byte(address.Reveal()))
	}
	return digest
}

// failure is a run of failed requests to one URL.
type failure struct {
	// err is the latest error, and address the result of addressDigest after it.
	err     error
	address [sha256.Size]byte
	since   time.Time
}

// failedAgain returns the failure after the error err. earlier is nil if the last request has succeeded.
func (e *endpoint) failedAgain(earlier *failure, err error) *failure {
	next := &failure{err: err, address: e.addressDigest(), since: time.Now()}
	if earlier != nil {
		next.since = earlier.since
	}
	return next
}

// status returns the latest response. It is zero if the request has got none.
func (f *failure) status() *statusError {
	status, _ := errors.AsType[*statusError](f.err)
	return cmp.Or(status, &statusError{})
}

// isNews reports whether f differs from the failure before it, which may be nil.
func (f *failure) isNews(earlier *failure) bool {
	return earlier == nil || earlier.err.Error() != f.err.Error()
}

// statusError is a response with another status than 2xx.
type statusError struct {
	status int
	// said is the service's own explanation without any secret, or "".
	said string
	// retryAfter is the wait that the service has asked for, or 0.
	retryAfter time.Duration
}

// limits reports whether the service refuses the request only because it has had too many.
func (e *statusError) limits() bool { return e.status == http.StatusTooManyRequests }

// refuses reports whether the service works, but does not accept the request.
func (e *statusError) refuses() bool {
	return e.status != 0 && e.status < http.StatusInternalServerError && e.status != http.StatusRequestTimeout
}

// mayBlameText reports whether the service might accept another notification.
func (e *statusError) mayBlameText() bool {
	return e.refuses() && !e.limits() || e.status == http.StatusInternalServerError
}

// Error tells a quota from a wrong URL, and quotes the service.
func (e *statusError) Error() string {
	text := fmt.Sprintf("the service has failed with HTTP %d", e.status)
	if e.limits() {
		text = "the service's quota or rate limit is used up, so messages wait"
	} else if e.refuses() {
		text = fmt.Sprintf("the service refuses with HTTP %d, so check the URL and the format", e.status)
	}
	if e.said != "" {
		text += "; it says “" + e.said + "”"
	}
	return text
}

// request makes one request, which prepare may change first.
func (e *endpoint) request(ctx context.Context, method string, body []byte, prepare func(*http.Request)) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := e.open(ctx, method, body, prepare)
	if err == nil {
		_ = response.Close() // nothing was read
	} else if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the service has not responded within %v", requestTimeout)
	}
	return err
}

// open makes one request, and returns the response's body. Its errors have no part of the URL. A status
// other than 2xx is a *statusError.
func (e *endpoint) open(
	ctx context.Context, method string, body []byte, prepare func(*http.Request),
) (io.ReadCloser, error) {
	address, err := e.Address()
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, address.Reveal(), bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("expected a URL, found another text")
	}
	secret := *request.URL
	request.Header.Set("User-Agent", "taud")
	prepare(request)
	response, err := e.client.Do(request)
	if err != nil {
		return nil, httpx.Cause(err)
	}
	if response.StatusCode/100 == 2 {
		return response.Body, nil
	}
	defer func() { _ = response.Body.Close() }()
	text, _ := io.ReadAll(io.LimitReader(response.Body, errorBytes)) // The status says enough without it.
	return nil, newStatusError(response, text, &secret)
}

// newStatusError reads the failed response of a request to the URL secret.
func newStatusError(response *http.Response, body []byte, secret *url.URL) *statusError {
	var parsed struct {
		// Telegram explains itself in Description, ntfy in Error, and Discord in Message.
		Description, Error, Message string
		Parameters                  struct {
			RetryAfter int32 `json:"retry_after"`
		}
	}
	_ = json.Unmarshal(body, &parsed) // Any other body has no explanation.
	said := cmp.Or(parsed.Description, parsed.Error, parsed.Message)
	if slackError.Match(body) {
		said = string(body)
	}
	wait, _ := ratelimit.RetryAfter(response.Header)
	return &statusError{
		status:     response.StatusCode,
		said:       explain.Excerpt(withoutSecrets(said, secret)),
		retryAfter: max(wait, time.Duration(parsed.Parameters.RetryAfter)*time.Second),
	}
}

var (
	// slackError matches the whole body of Slack's errors, such as channel_is_archived.
	slackError = regexp.MustCompile(`^[a-z]+(_[a-z]+)+$`)
	// word matches the pieces of a text that are long enough to give a secret away.
	word = regexp.MustCompile(`[\pL\pN]{3,}`)
	// queryKey matches the name of a parameter, such as chat_id=, which is no secret.
	queryKey = regexp.MustCompile(`(^|[&;])[a-z_]+=`)
)

const (
	// longestWord is the length beyond which a word may be a secret in another encoding.
	longestWord = 15
	// shortestPart is the length from which a part of a secret is hidden. Telegram's paths begin with "bot".
	shortestPart = 5
)

// withoutSecrets removes each word that may come from the URL. Any part of a webhook's URL after its host
// may be its credential.
func withoutSecrets(text string, u *url.URL) string {
	password, _ := u.User.Password()
	login := u.User.Username() + ":" + password
	query := queryKey.ReplaceAllString(u.RawQuery, " ")
	unescaped, _ := url.QueryUnescape(query) // The escaped form is hidden in any case.
	secrets := []string{login, base64.StdEncoding.EncodeToString([]byte(login)), u.Path, query, unescaped}
	pieces := word.FindAllString(strings.ToLower(strings.Join(secrets, " ")), -1)
	return word.ReplaceAllStringFunc(text, func(w string) string {
		lower := strings.ToLower(w)
		overlaps := func(piece string) bool {
			return strings.Contains(lower, piece) || len(w) >= shortestPart && strings.Contains(piece, lower)
		}
		if len(w) > longestWord || slices.ContainsFunc(pieces, overlaps) {
			return "xxx"
		}
		return w
	})
}
