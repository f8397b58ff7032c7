package dashboard_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
)

func TestControlOfTheOverviewWakesEachAgentOnceAndNeedsTheToken(t *testing.T) {
	for name, c := range map[string]struct {
		header, value string
		want          int
	}{
		"the page":       {"Sec-Fetch-Site", "same-origin", 1},
		"another origin": {"Sec-Fetch-Site", "cross-site", 0},
		"a wrong token":  {"Authorization", "Bearer wrong", 0},
		"no nonce":       {"Taud-Nonce", "", 0},
	} {
		token, secret := newToken()
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				status := func() report.Status { return report.Status{} }
				var members []dashboard.Member
				for _, path := range []string{"/btc", "/eth"} {
					p := dashboard.New(dashboard.Options{Token: token, StateDir: t.TempDir(), Status: status})
					members = append(members, dashboard.Member{Path: path, Page: func() *dashboard.Page { return p }})
				}
				mux := http.NewServeMux()
				dashboard.HandlePortfolio(mux, members, nil, nil)
				for range 2 { // the second is a replay
					body := strings.NewReader(`{"action":"flatten"}`)
					r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/control", body)
					r.Header.Set("Authorization", "Bearer "+secret)
					r.Header.Set("Taud-Nonce", "1")
					r.Header.Set(c.header, c.value)
					mux.ServeHTTP(httptest.NewRecorder(), r)
				}
				for _, m := range members {
					inbox, err := command.Open(m.Page().StateDir)
					if err != nil {
						t.Fatal(err)
					}
					pending, err := inbox.Pending()
					if woken := len(m.Page().Pressed()); err != nil || len(pending) != c.want || woken != c.want {
						t.Errorf("%s: want %d requests and signals, got %d, %d and %v",
							m.Path, c.want, len(pending), woken, err)
					}
				}
			})
		})
	}
}
