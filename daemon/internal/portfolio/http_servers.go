package portfolio

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// serve opens the dashboard's port and the inbox's port, and gives each agent the path /NAME on
// them. The ports are separate, because only the inbox is safe to expose.
func (p *plan) serve(
	ctx context.Context, m *config.Machine, o *agent.Options, log logr.Logger,
) (stop func(), err error) {
	dashboardAddresses, inboxAddresses := p.addresses()
	dashboard, err := listen(m.Listen, dashboardAddresses, log) //nolint:contextcheck // it outlives ctx
	if err != nil {
		return nil, err
	}
	stopDashboard := serveOn(ctx, dashboard, p.mountDashboards(dashboard, o.Token), log)
	if dashboard.Err() == nil {
		o.Host.LogDashboard(log, dashboard.Addr())
		o.Token.PrintLink(dashboard.Addr())
	}
	if !slices.ContainsFunc(p.members, hasInbox) {
		return stopDashboard, nil
	}
	inbox, err := listen(m.InboxListen, inboxAddresses, log) //nolint:contextcheck // it outlives ctx
	if err != nil {
		stopDashboard()
		return nil, err
	}
	stopInbox := serveOn(ctx, inbox, p.mountInboxes(inbox, log), log)
	return func() {
		stopInbox()
		stopDashboard()
	}, nil
}

// pathOf returns the path /NAME of an agent. It omits metadata.namespace, as the agent's folder does.
func pathOf(m *agent.Member) string { return "/" + m.Config.Resource.Name }

func (p *plan) mountDashboards(l *httpx.Listener, token *dashboard.Token) http.Handler {
	mux := http.NewServeMux()
	var shown []dashboard.Member
	var agents []*state.Agent
	for _, m := range p.members {
		agents = append(agents, state.Of(m.Config))
		command.Revoke(m.Config.Paths.StateDir)
		m.Dashboard = &httpx.Mount{Listener: l, Path: pathOf(m)}
		mux.Handle(m.Dashboard.Path+"/", m.Dashboard)
		shown = append(shown, dashboard.Member{Path: m.Dashboard.Path, Status: m.Status, Page: m.Page})
	}
	others := Others(p.members[0].Config.Paths.DataRoot, agents)
	if only := p.members[0].Dashboard; len(p.members) == 1 && p.missing == nil {
		p.members[0].Others = others
		mux.Handle("/", only.AtRoot())
		mux.Handle(only.Path, only.AtRoot()) // An agent may be named "metrics".
		return report.RequireLocalHost(mux)
	}
	var stateDirs []string
	for _, m := range p.members {
		m.InPortfolio = true
		stateDirs = append(stateDirs, m.Config.Paths.StateDir)
	}
	dashboard.HandlePortfolio(mux, shown, others, p.missing)
	report.HandlePortfolio(mux, p.servers, p.statuses, others)
	flags := p.members[0].Config.CommandFlags
	return report.RequireLocalHost(report.RequireLink(mux, token.MayRead("", stateDirs...), flags))
}

func (p *plan) servers() (all []*report.Server) {
	for _, m := range p.members {
		if s := m.Server(); s != nil {
			all = append(all, s)
		}
	}
	return all
}

// addresses returns the addresses to try. First come those that an agent had in its last run, so
// that adding or removing a market moves no port.
func (p *plan) addresses() (dashboard, inbox []string) {
	var last state.Agent
	for _, m := range p.members {
		recorded := state.Of(m.Config).Daemon
		last.Daemon.Listen = cmp.Or(last.Daemon.Listen, recorded.Listen)
		last.Daemon.InboxListen = cmp.Or(last.Daemon.InboxListen, recorded.InboxListen)
	}
	return last.Addresses(p.members[0].Config.Paths.DataRoot)
}

// listen binds the address of the flag, or without one the first free candidate.
func listen(flag string, candidates []string, log logr.Logger) (*httpx.Listener, error) {
	if flag != "" {
		return httpx.Listen(flag, log)
	}
	return httpx.Listen(candidates[0], log, candidates[1:]...)
}

// serveOn serves until stop is called, which frees the address.
func serveOn(ctx context.Context, l *httpx.Listener, h http.Handler, log logr.Logger) (stop func()) {
	server := httpx.NewServer(h, log)
	serving := task.Group{OnPanic: task.Supervisor(ctx)}
	serving.Go(func() {
		if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			log.Error(err, "the HTTP server ended")
		}
	})
	return func() {
		_ = server.Close() // The process is ending.
		serving.Wait()
	}
}
