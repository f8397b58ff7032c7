package httpx

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// reachTimeout bounds the request of Reach.
const reachTimeout = 10 * time.Second

// Reach sends one OPTIONS request, which changes nothing at a server, and returns the status of
// the response. The error quotes neither the URL nor the server.
func Reach(ctx context.Context, url string) (status int, _ error) {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodOptions, url, nil)
	if err != nil {
		return 0, errors.New("expected a URL, found another text")
	}
	transport := NewTransport()
	defer transport.CloseIdleConnections()
	response, err := transport.RoundTrip(request)
	if err != nil {
		return 0, fmt.Errorf("the server could not be reached (%w)", Cause(err))
	}
	_ = response.Body.Close() // Nothing was read.
	return response.StatusCode, nil
}
