package httpx

import (
	"net/http"
	"net/url"
	"testing"
)

func TestARedirectNeverLeadsOutOfTLS(t *testing.T) {
	from, to := &http.Request{URL: &url.URL{Scheme: "https", Host: "x"}}, &http.Request{URL: &url.URL{Scheme: "http", Host: "x"}}
	if err := checkRedirect(to, []*http.Request{from}); err == nil || err.Error() != "redirect: expected https, found another scheme" {
		t.Errorf("found %v", err)
	}
}
