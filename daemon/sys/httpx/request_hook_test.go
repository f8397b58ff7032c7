package httpx_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// limit returns how long a request that begins now may take.
func limit(ctx context.Context) time.Duration {
	request, end := httpx.Begin(ctx)
	defer end(true)
	deadline, _ := request.Deadline()
	return time.Until(deadline)
}

func TestRequestTimeoutIsTheShortestThatApplies(t *testing.T) {
	for name, c := range map[string]struct{ caller, outer, inner, want time.Duration }{
		"the inner one":       {time.Minute, 5 * time.Second, time.Second, time.Second},
		"the outer one":       {time.Minute, time.Second, 5 * time.Second, time.Second},
		"the call's deadline": {time.Second, 5 * time.Second, 5 * time.Second, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.caller)
			defer cancel()
			if got := limit(httpx.WithRequestTimeout(httpx.WithRequestTimeout(ctx, c.outer), c.inner)); got != c.want {
				t.Errorf("%s: want %v, got %v", name, c.want, got)
			}
		})
	}
}

func TestRequestTimeoutBeginsAgainForEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := httpx.WithRequestTimeout(t.Context(), time.Second)
		first, end := httpx.Begin(ctx)
		<-first.Done()
		end(false)
		if got := limit(ctx); got != time.Second || ctx.Err() != nil {
			t.Errorf("want another second after a timeout, got %v and %v", got, ctx.Err())
		}
	})
}

func TestRequestTimeoutKeepsTheOuterHook(t *testing.T) {
	var responses []bool
	ctx := httpx.WithHook(t.Context(), func(ctx context.Context) (context.Context, func(bool)) {
		return ctx, func(responded bool) { responses = append(responses, responded) }
	})
	ctx = httpx.WithRequestTimeout(ctx, time.Hour)
	for _, responded := range []bool{true, false} {
		request, end := httpx.Begin(ctx)
		end(responded)
		if request.Err() == nil {
			t.Error("want the request's context cancelled at its end")
		}
	}
	if diff := cmp.Diff([]bool{true, false}, responses); diff != "" {
		t.Errorf("what the outer hook saw (-want +got):\n%s", diff)
	}
}
