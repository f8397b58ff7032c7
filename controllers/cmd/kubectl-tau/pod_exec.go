package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcore "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// localRequest submits a request with taud in the agent's pod, and returns the daemon's response.
func (p *plugin) localRequest(ctx context.Context, name string, args ...string) (string, error) {
	var response, problem strings.Builder
	err := p.run(ctx, name, &response, &problem, args...)
	if err != nil && problem.Len() > 0 {
		err = fmt.Errorf("%w: %s", err, strings.TrimSpace(problem.String()))
	}
	return strings.TrimSpace(response.String()), err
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
