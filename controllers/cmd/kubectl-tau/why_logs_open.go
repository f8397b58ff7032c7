package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcore "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/client-go/util/exec"
	"k8s.io/streaming/pkg/httpstream"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// explanation is what `why` prints as JSON.
type explanation struct {
	Name string `json:"name"`
	// Tick is absent if no report could be read.
	Tick uint64 `json:"tick,omitempty"`
	// State is absent with --tick or --specs, because the ledger does not have it.
	State v1alpha1.State `json:"state,omitempty"`
	Why   string         `json:"why"`
	// Trace is the daemon's trace.Tick, and present only with --specs.
	Trace json.RawMessage `json:"trace,omitempty"`
}

func whyCommand(p *plugin) *cobra.Command {
	var tick uint64
	var specs bool
	c := &cobra.Command{
		Use: "why NAME", Short: "Explain a tick: the strategy's signal, and what the agent did or why it did nothing",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			if tick != 0 || specs {
				return p.whyAt(c, args[0], tick, specs)
			}
			td, err := p.agent(c.Context(), args[0])
			if err != nil {
				return err
			}
			v := p.view(c.Context(), td)
			if p.output.structured() {
				return p.output.write(c.OutOrStdout(), explanation{
					Name:  td.Name,
					Tick:  uint64(v.report.Tick),
					State: td.Status.State,
					Why:   reason(v, time.Now()),
				})
			}
			if v.report.Decision == "" || td.Status.State != v1alpha1.StateRunning ||
				td.Status.UnresolvedOrder != nil || v.stale(time.Now()) {
				return describe(c.OutOrStdout(), v, time.Now())
			}
			_, err = fmt.Fprintln(c.OutOrStdout(), v.report.Decision)
			return err
		},
	}
	c.Flags().Uint64Var(&tick, "tick", 0, "tick number (default: the last reported tick)")
	c.Flags().BoolVar(&specs, "specs", false, "also show the guards, and the inputs and outputs of each spec")
	p.outputFlag(c)
	return c
}

// whyAt prints the explanation of a tick from the agent's ledger.
func (p *plugin) whyAt(c *cobra.Command, name string, tick uint64, specs bool) error {
	args := []string{"why", "--tick", strconv.FormatUint(tick, 10)}
	if specs {
		args = append(args, "--specs")
	}
	if !p.output.structured() {
		return p.run(c.Context(), name, c.OutOrStdout(), c.ErrOrStderr(), args...)
	}
	args = append(args, "--json")
	var text bytes.Buffer
	if err := p.run(c.Context(), name, &text, c.ErrOrStderr(), args...); err != nil {
		return err
	}
	var e explanation
	if err := json.Unmarshal(text.Bytes(), &e); err != nil {
		return fmt.Errorf("the response of the daemon of %s: %w", name, err)
	}
	e.Name = name
	return p.output.write(c.OutOrStdout(), e)
}

// halted reports whether the agent's daemon refuses to tick.
func halted(td *v1alpha1.TauDaemon) bool {
	// Check the Healthy condition too, because status.state may hide a halt, for example during a
	// change of mode.
	healthy := meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionHealthy)
	return td.Status.State == v1alpha1.StateHalted || healthy != nil && healthy.Reason == v1alpha1.ReasonHalted
}

// localRequest submits a request with taud in the agent's pod, and returns the daemon's response.
func (p *plugin) localRequest(ctx context.Context, name string, args ...string) (string, error) {
	var response, problem strings.Builder
	err := p.run(ctx, name, &response, &problem, args...)
	if err != nil && problem.Len() > 0 {
		err = fmt.Errorf("%w: %s", err, strings.TrimSpace(problem.String()))
	}
	return strings.TrimSpace(response.String()), err
}

func logsCommand(p *plugin) *cobra.Command {
	options := corev1.PodLogOptions{Container: desired.ContainerName}
	var tail int64
	var strategy bool
	c := &cobra.Command{
		Use:               "logs NAME",
		Short:             "Print the log of the daemon, or of its strategy's container",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			if tail >= 0 {
				options.TailLines = &tail
			}
			if strategy {
				options.Container = desired.StrategyContainerName
			}
			return p.logs(c.Context(), args[0], &options, c.OutOrStdout())
		},
	}
	c.Flags().BoolVarP(&options.Follow, "follow", "f", false, "follow the log until Ctrl-C")
	c.Flags().BoolVarP(&options.Previous, "previous", "p", false, "print the log of the previous container")
	c.Flags().BoolVar(&strategy, "strategy", false, "print the log of spec.strategy.program")
	c.Flags().Int64Var(&tail, "tail", -1, "number of recent lines to print; -1 prints all")
	return c
}

// reach returns the agent's pod, and the client for its logs, commands and ports.
func (p *plugin) reach(ctx context.Context, name string) (typedcore.CoreV1Interface, *corev1.Pod, error) {
	pod, err := p.pod(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	all, err := kubernetes.NewForConfig(p.rest)
	if err != nil {
		return nil, nil, err
	}
	return all.CoreV1(), pod, nil
}

func subresource(core typedcore.CoreV1Interface, pod *corev1.Pod, name string) *rest.Request {
	return core.RESTClient().Post().Resource("pods").Namespace(pod.Namespace).Name(pod.Name).SubResource(name)
}

func (p *plugin) logs(ctx context.Context, name string, options *corev1.PodLogOptions, out io.Writer) error {
	core, pod, err := p.reach(ctx, name)
	if err != nil {
		return err
	}
	if options.Container == desired.StrategyContainerName {
		if pod, err = p.strategyPod(ctx, name); err != nil {
			return err
		}
	}
	stream, err := core.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	if err != nil {
		return err
	}
	defer stream.Close()
	_, err = io.Copy(out, stream)
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// strategyPod returns the newest pod of the agent's strategy. An older one may remain on a dead node.
func (p *plugin) strategyPod(ctx context.Context, name string) (*corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := p.client.List(ctx, pods, client.InNamespace(p.namespace),
		client.MatchingLabels{desired.LabelName: desired.StrategyLabel(name)})
	if err != nil {
		return nil, err
	}
	if len(pods.Items) == 0 {
		return nil, fmt.Errorf("%s has no pod of a strategy; see kubectl tau status %s", name, name)
	}
	return new(slices.MaxFunc(pods.Items, func(a, b corev1.Pod) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})), nil
}

// taud runs the program taud in the agent's pod, and shows what it prints.
func (p *plugin) taud(c *cobra.Command, name string, args ...string) error {
	return p.run(c.Context(), name, c.OutOrStdout(), c.ErrOrStderr(), args...)
}

func (p *plugin) run(ctx context.Context, name string, out, warn io.Writer, args ...string) error {
	core, pod, err := p.reach(ctx, name)
	if err != nil {
		return err
	}
	url := subresource(core, pod, "exec").
		VersionedParams(&corev1.PodExecOptions{
			Container: desired.ContainerName, Command: append([]string{"/taud"}, args...), Stdout: true, Stderr: true,
		}, scheme.ParameterCodec).URL()
	// Proxies and old API servers may not support WebSocket.
	socket, err := remotecommand.NewWebSocketExecutor(p.rest, http.MethodGet, url.String())
	if err != nil {
		return err
	}
	old, err := remotecommand.NewSPDYExecutor(p.rest, http.MethodPost, url)
	if err != nil {
		return err
	}
	executor, err := remotecommand.NewFallbackExecutor(socket, old, noWebSocket)
	if err != nil {
		return err
	}
	err = executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdout: out, Stderr: warn})
	if exit, ok := errors.AsType[exec.CodeExitError](err); ok {
		return fmt.Errorf("taud %s in pod %s: exit code %d", args[0], pod.Name, exit.Code)
	}
	return err
}

func noWebSocket(err error) bool {
	return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
}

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
