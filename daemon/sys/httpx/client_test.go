package httpx

import (
	"net/http"
	"net/url"
	"testing"
)

func TestRedirectNeverLeadsOutOfTLS(t *testing.T) {
	from := &http.Request{URL: &url.URL{Scheme: "https", Host: "x"}}
	to := &http.Request{URL: &url.URL{Scheme: "http", Host: "x"}}
	err := checkRedirect(to, []*http.Request{from})
	if err == nil || err.Error() != "redirect: expected https, found another scheme" {
		t.Errorf("found %v", err)
	}
}
