package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func dashboardCommand(p *plugin) *cobra.Command {
	var port uint16
	c := &cobra.Command{
		Use: "dashboard [NAME]", SuggestFor: []string{"open"},
		Short: "Forward the dashboard of one agent, or of each, to a local port until Ctrl-C",
		Args:  p.nameOrSelector, ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, names []string) error {
			if len(names) == 0 {
				agents, err := p.selected(c.Context(), false)
				if err != nil {
					return err
				}
				for i := range agents {
					names = append(names, agents[i].Name)
				}
			}
			if port != 0 && len(names) > 1 {
				return fmt.Errorf("expected one agent with --port, found %d", len(names))
			}
			return p.open(c, names, port)
		},
	}
	c.Flags().Uint16Var(&port, "port", 0, "local port (default: any free port)")
	p.selectorFlag(c)
	return c
}

// open forwards a port for each agent. One that fails does not end the others.
func (p *plugin) open(c *cobra.Command, names []string, port uint16) error {
	for _, name := range names {
		// The dashboard has only the daemon's view. forward reports an agent that can't be reached.
		if td, err := p.agent(c.Context(), name); err == nil && operatorsCause(td) != nil {
			c.PrintErrf("%s is %s, which its dashboard may not show. %s\n", name, td.Status.State,
				terminal.Line(explain.Sentences(operatorsCause(td).Message)))
		}
	}
	var printing sync.Mutex
	say := func(format string, args ...any) {
		printing.Lock()
		defer printing.Unlock()
		_, _ = fmt.Fprintf(c.OutOrStdout(), format, args...)
	}
	var running sync.WaitGroup
	errs := make([]error, len(names))
	for i, name := range names {
		running.Go(func() {
			errs[i] = p.forward(c.Context(), name, port, func(local uint16) {
				say("%s: http://127.0.0.1:%d/ until Ctrl-C\n", name, local)
			})
			if errs[i] != nil && len(names) > 1 {
				say("%s FAILED: %v\n", name, errs[i])
			}
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// forward forwards a local port to the daemon's status page until ctx ends. It calls ready with the
// port once it accepts connections.
func (p *plugin) forward(ctx context.Context, name string, port uint16, ready func(local uint16)) error {
	core, pod, err := p.reach(ctx, name)
	if err != nil {
		return err
	}
	url := subresource(core, pod, "portforward").URL()
	socket, err := portforward.NewSPDYOverWebsocketDialer(url, p.rest)
	if err != nil {
		return err
	}
	transport, upgrader, err := spdy.RoundTripperFor(p.rest)
	if err != nil {
		return err
	}
	old := spdy.NewDialer(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	dialer := portforward.NewFallbackDialer(socket, old, noWebSocket)
	listening := make(chan struct{})
	forwarder, err := portforward.NewOnAddressesWithContext(ctx, dialer, []string{"127.0.0.1"},
		[]string{fmt.Sprintf("%d:%d", port, desired.HTTPPort)}, listening, io.Discard, os.Stderr)
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- forwarder.ForwardPorts() }()
	select {
	case err := <-ended:
		return err
	case <-listening:
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return err
	}
	ready(ports[0].Local)
	return <-ended
}
