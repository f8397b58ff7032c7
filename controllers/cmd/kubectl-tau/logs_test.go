package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

func TestLogsReadsTheDaemonsOrTheStrategysPod(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.URL.RequestURI()+"\x1b")
	}))
	defer server.Close()
	p := withPod(t, quarantined(), nil)
	p.rest.Host = server.URL
	for command, want := range map[string]string{
		"logs eth":                     "eth-taud-0/log?container=" + desired.ContainerName,
		"logs eth --strategy --tail 5": "eth-strategy-0/log?container=strategy&tailLines=5",
	} {
		want = "/api/v1/namespaces/agents/pods/" + want + `\u001b`
		if out, err := execute(t, *p, strings.Fields(command)...); err != nil || out != want {
			t.Errorf("%s: want %s, got %q, %v", command, want, out, err)
		}
	}
}
