package portfolio

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestProposalReachesOnlyTheAgentThatItIsFor(t *testing.T) {
	type agents = map[string]state.Daemon
	var fresh state.Daemon
	alone := state.Daemon{InboxListen: ":8081"}
	named := state.Daemon{InboxListen: ":8081", InboxPath: "/btc"}
	for name, c := range map[string]struct {
		agents           agents
		path, auth, want string
	}{
		"a new agent alone":          {agents{"eth": fresh}, "/", "Bearer T", "eth /"},
		"by its name":                {agents{"eth": fresh}, "/eth/T", "", "eth /T"},
		"a token that begins alike":  {agents{"eth": fresh}, "/ethT", "", "eth /ethT"},
		"the token twice":            {agents{"eth": fresh}, "/T", "Bearer T", "eth /T"},
		"behind a proxy":             {agents{"eth": fresh}, "/inbox", "Bearer T", "eth /inbox"},
		"a market is added":          {agents{"eth": alone, "btc": fresh}, "/inbox/T", "", "eth /inbox/T"},
		"the start after that":       {agents{"eth": alone, "btc": named}, "/", "Bearer T", "eth /"},
		"the added market":           {agents{"eth": alone, "btc": named}, "/btc", "Bearer T", "btc /"},
		"the first market is gone":   {agents{"btc": named}, "/T", "", ""},
		"the added market is gone":   {agents{"eth": alone}, "/btc", "bearer T", ""},
		"two that began together":    {agents{"eth": fresh, "btc": fresh}, "/T", "", ""},
		"two files that were merged": {agents{"eth": alone, "btc": alone}, "/T", "", ""},
		"MCP of an agent alone":      {agents{"eth": fresh}, "/mcp", "Bearer T", "eth /mcp"},
		"MCP by name":                {agents{"eth": alone, "btc": named}, "/btc/mcp", "Bearer T", "btc /mcp"},
		"MCP without a name":         {agents{"eth": fresh, "btc": fresh}, "/mcp", "Bearer T", ""},
		"MCP of a removed market":    {agents{"eth": alone}, "/btc/mcp", "Bearer T", ""},
		"MCP behind a proxy":         {agents{"eth": alone}, "/inbox/mcp", "Bearer T", ""},
		"a webhook for agent mcp":    {agents{"eth": alone, "mcp": named}, "/mcp", "Bearer T", "mcp /"},
		"MCP of agent mcp":           {agents{"eth": alone, "mcp": named}, "/mcp/mcp", "Bearer T", "mcp /mcp"},
		"MCP of agent inbox":         {agents{"inbox": fresh}, "/mcp", "Bearer T", "inbox /mcp"},
		"agent inbox by name":        {agents{"inbox": fresh}, "/inbox/%6dcp/", "Bearer T", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var p plan
			for name, last := range c.agents {
				p.members = append(p.members, memberAfter(t, name, last))
			}
			port := p.mountInboxes(nil, logr.Discard())
			got := ""
			for _, m := range p.members {
				defer m.Inbox.Attach(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
					got = fmt.Sprint(m.Config.Resource.Name, " ", r.URL.Path)
				}))()
			}
			request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, c.path, nil)
			request.Header.Set("Authorization", c.auth)
			port.ServeHTTP(httptest.NewRecorder(), request)
			if got != c.want {
				t.Errorf("want the agent and path %q, got %q", c.want, got)
			}
		})
	}
}

// memberAfter returns an agent with an inbox, whose last run has recorded last.
func memberAfter(t *testing.T, name string, last state.Daemon) *agent.Member {
	t.Helper()
	c := &config.Config{Name: "trading/" + name, Resource: &v1alpha1.TauDaemon{}}
	c.Resource.Name = name
	c.Strategy.Inbox = &config.Inbox{}
	c.Paths.StateDir = t.TempDir()
	a := state.Of(c)
	a.Daemon = last
	if err := a.Record(); err != nil {
		t.Fatal(err)
	}
	return &agent.Member{Config: c}
}
