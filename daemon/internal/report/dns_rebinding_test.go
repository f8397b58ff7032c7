package report

import (
	"net/http"
	"testing"
)

// TestWebPageCannotReadUnderItsOwnName sends what a browser sends after DNS rebinding.
func TestWebPageCannotReadUnderItsOwnName(t *testing.T) {
	s := start(t)
	s.Set(running(1))
	for host, want := range map[string]int{
		"localhost:8080":              200,
		"127.0.0.1:8080":              200,
		"[::1]:8080":                  200,
		"192.0.2.7":                   200,
		"agent.localhost":             200,
		"taud":                        200,
		"evil.example:8080":           421,
		"evil.example":                421,
		"127.0.0.1.evil.example":      421,
		"localhost.evil.example:8080": 421,
		"localhost.":                  421,
	} {
		for _, path := range []string{"/statusz", "/metrics"} {
			request, err := http.NewRequest(http.MethodGet, "http://"+s.Addr().String()+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			request.Host = host
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			response.Body.Close()
			if response.StatusCode != want {
				t.Errorf("%s as %s: expected %d, found %d", path, host, want, response.StatusCode)
			}
		}
	}
}
