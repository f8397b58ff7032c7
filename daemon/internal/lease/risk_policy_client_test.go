package lease

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

const (
	getURI  = "/apis/taudaemon.io/v1alpha1/namespaces/trading/riskpolicies/default"
	listURI = "/apis/taudaemon.io/v1alpha1/namespaces/trading/riskpolicies?fieldSelector=metadata.name%3Ddefault"
)

func TestOnlyA404MeansThatThereIsNoRiskPolicy(t *testing.T) {
	const (
		json   = "application/json"
		status = `{"kind":"Status","apiVersion":"v1","status":"Failure",`
	)
	for name, c := range map[string]struct {
		code            int
		kind, body      string
		found, notFound bool
	}{
		"a policy":  {200, json, `{"metadata":{"annotations":{"taudaemon.io/kill-switch":"Flatten"}}}`, true, false},
		"no policy": {404, json, status + `"reason":"NotFound","code":404}`, false, true},
		"no CRD":    {404, "text/plain", "404 page not found", false, true},
		"forbidden": {403, json, status + `"reason":"Forbidden","code":403}`, false, false},
		"cut off":   {200, json, `{"metadata":`, false, false},

		"undecodable spec": {200, json, `{"spec":{"limits":{"stopLossBps":9999999999}}}`, false, false},
		"undecodable status": {200, json,
			`{"metadata":{"annotations":{"taudaemon.io/kill-switch":"Flatten"}},"status":{"incident":1.5}}`,
			true, false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.RequestURI != getURI && r.RequestURI != listURI {
				t.Errorf("expected a request for %s or %s, found %s", getURI, listURI, r.RequestURI)
			}
			w.Header().Set("Content-Type", c.kind)
			w.WriteHeader(c.code)
			_, _ = io.WriteString(w, c.body)
		}))
		t.Cleanup(server.Close)
		api, err := NewClient(&rest.Config{Host: server.URL}, "trading", "eth-usd-taud")
		if err != nil {
			t.Fatal(err)
		}
		p, err := api.RiskPolicy(t.Context())
		if (err == nil) != c.found || apierrors.IsNotFound(err) != c.notFound ||
			c.found && p.Annotations[v1alpha1.AnnotationKillSwitch] != "Flatten" {
			t.Errorf("%s: expected found %t and NotFound %t, got %+v, %v", name, c.found, c.notFound, p, err)
		}
	}
}

// TestRiskPolicyIsReadWithTheCheapestRequest checks that the kill switch also arrives while the API
// server's cache is stuck.
func TestRiskPolicyIsReadWithTheCheapestRequest(t *testing.T) {
	first := storedPolicy{"a", 1, "Off", `{"budget":"1"}`}
	paused := storedPolicy{"a", 1, "Pause", `{"budget":"1"}`}
	edited := storedPolicy{"a", 2, "Off", `{"budget":"2"}`}
	recreated := storedPolicy{"b", 1, "Off", `{"budget":"3"}`}
	undecodable := storedPolicy{"a", 3, "Off", `{"limits":{"stopLossBps":9999999999}}`}
	none := storedPolicy{}
	for name, polls := range map[string][]struct {
		stored    storedPolicy
		list, get int
		want      string
	}{
		"changes": {
			{first, 200, 200, "list: Off 1"},
			{first, 200, 200, "metadata: Off 1"},
			{paused, 200, 200, "metadata: Pause 1"},
			{edited, 200, 200, "metadata list: Off 2"},
		},
		"recreated": {{first, 200, 200, "list: Off 1"}, {recreated, 200, 200, "metadata list: Off 3"}},
		"forbidden": {{first, 403, 200, "list get: Off 1"}, {edited, 403, 200, "metadata get: Off 2"}},
		"deleted": {
			{first, 200, 200, "list: Off 1"},
			{none, 200, 404, "metadata get: absent"},
			{none, 200, 404, "get: absent"},
			{recreated, 200, noResponse, "get: failed"},
			{recreated, 200, 200, "list: Off 3"},
		},
		"undecodable": {
			{first, 200, 200, "list: Off 1"},
			{undecodable, 200, 200, "metadata list: failed"},
			{undecodable, 200, 200, "metadata: failed"},
			{undecodable, 200, 200, "metadata: failed"},
			{recreated, 200, 200, "metadata list: Off 3"},
		},
		"stuck cache": {
			{first, noResponse, 200, "list: failed"},
			{first, noResponse, 200, "list: failed"},
			{first, noResponse, 200, "get: Off 1"},
			{paused, 429, 200, "metadata: failed"},
			{paused, 504, 200, "metadata: failed"},
			{paused, 504, 200, "get: Pause 1"},
		},
		"overload": {
			{first, 429, 429, "list: failed"}, {first, 429, 429, "list: failed"},
			{first, 429, 429, "get: failed"},
			{first, 429, 429, "list: failed"}, {first, 429, 429, "list: failed"}, {first, 429, 429, "list: failed"},
			{first, 429, 429, "list: failed"}, {first, 429, 429, "list: failed"}, {first, 429, 429, "list: failed"},
			{first, 429, 429, "list: failed"},
			{first, 429, 429, "get: failed"},
		},
	} {
		server := &policyServer{}
		api, err := NewClient(&rest.Config{Host: "http://api.test", QPS: -1, Transport: server}, "trading", "eth-taud")
		if err != nil {
			t.Fatal(err)
		}
		for i, poll := range polls {
			*server = policyServer{stored: poll.stored, list: poll.list, get: poll.get}
			result := describePolicy(api.RiskPolicy(t.Context()))
			if diff := cmp.Diff(poll.want, strings.Join(server.requests, " ")+": "+result); diff != "" {
				t.Errorf("%s, poll %d (-want +got):\n%s", name, i, diff)
			}
		}
	}
}

func describePolicy(p *v1alpha1.RiskPolicy, err error) string {
	switch {
	case apierrors.IsNotFound(err):
		return "absent"
	case err != nil:
		return "failed"
	}
	return p.Annotations[v1alpha1.AnnotationKillSwitch] + " " + string(p.Spec.Budget)
}

type storedPolicy struct {
	uid              string
	generation       int
	killSwitch, spec string
}

// noResponse stands in for the status code of a request that times out.
const noResponse = 0

// policyServer responds to a list and to a GET with these status codes, and records the requests.
type policyServer struct {
	stored    storedPolicy
	list, get int
	requests  []string
}

func (s *policyServer) RoundTrip(r *http.Request) (*http.Response, error) {
	metadata := fmt.Sprintf(`"metadata":{"uid":%q,"generation":%d,"annotations":{"taudaemon.io/kill-switch":%q}}`,
		s.stored.uid, s.stored.generation, s.stored.killSwitch)
	whole := `{` + metadata + `,"spec":` + s.stored.spec + `}`
	switch uri := r.URL.RequestURI(); {
	case uri == getURI:
		return s.respond("get", s.get, whole)
	case uri != listURI:
		return s.respond(uri, http.StatusBadRequest, "")
	case strings.Contains(r.Header.Get("Accept"), "as=PartialObjectMetadataList"):
		return s.respond("metadata", s.list, `{"items":[{`+metadata+`}]}`)
	}
	return s.respond("list", s.list, `{"items":[`+whole+`]}`)
}

func (s *policyServer) respond(request string, code int, body string) (*http.Response, error) {
	s.requests = append(s.requests, request)
	if code == noResponse {
		return nil, context.DeadlineExceeded
	}
	if s.stored.uid == "" {
		body = "{}"
	}
	return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(body))}, nil
}
