package simulated

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	utilexec "k8s.io/utils/exec"
)

// This file is the part of the kubelet's API to which the API server passes kubectl exec, logs and
// port-forward.

// idleTimeout ends a stream that carries nothing. It is the kubelet's default.
const idleTimeout = 4 * time.Hour

// serveKubelet starts the kubelet's server, and returns its port.
func (n *Node) serveKubelet() (int32, error) {
	routes := http.NewServeMux()
	for pattern, handle := range map[string]func(*worker, http.ResponseWriter, *http.Request) error{
		"/exec/{namespace}/{pod}/{container}":          (*worker).serveExec,
		"/containerLogs/{namespace}/{pod}/{container}": (*worker).serveLog,
		"/portForward/{namespace}/{pod}":               (*worker).servePorts,
	} {
		routes.HandleFunc(pattern, func(response http.ResponseWriter, r *http.Request) {
			w, err := n.worker(r.Context(), r.PathValue("namespace"), r.PathValue("pod"))
			if err == nil {
				err = handle(w, response, r)
			}
			if err != nil {
				http.Error(response, err.Error(), http.StatusBadRequest)
			}
		})
	}
	own := n.options.Certificate
	server := &http.Server{Handler: routes, ReadHeaderTimeout: time.Minute}
	// The server runs commands as the user, so other users of this machine must not get in.
	config := &tls.Config{
		Certificates: []tls.Certificate{*own},
		ClientAuth:   tls.RequireAnyClientCert,
		VerifyConnection: func(state tls.ConnectionState) error {
			if !bytes.Equal(state.PeerCertificates[0].Raw, own.Certificate[0]) {
				return errors.New("expected the certificate of the API server")
			}
			return nil
		},
	}
	address, err := n.listenOnce("kubelet", func(listener net.Listener) {
		n.retryLater(server.Serve(tls.NewListener(listener, config)))
	})
	if err != nil {
		return 0, err
	}
	return int32(netip.MustParseAddrPort(address).Port()), nil
}

func (w *worker) serveExec(response http.ResponseWriter, r *http.Request) error {
	options, err := remotecommand.NewOptions(r)
	if err != nil {
		return err
	}
	words := r.URL.Query()["command"]
	if _, err := w.process(); err != nil || len(words) == 0 {
		return errors.New("expected a container that has started, and a command")
	}
	remotecommand.ServeExec(response, r, w, w.pod.Name, string(w.pod.UID), w.container().Name, words, options,
		idleTimeout, remotecommand.DefaultStreamCreationTimeout, remotecommand.SupportedStreamingProtocols)
	return nil
}

// ExecInContainer implements remotecommand.Executor. The command gets no terminal.
func (w *worker) ExecInContainer(_ context.Context, _, _, _ string, words []string, stdin io.Reader,
	stdout, stderr io.WriteCloser, _ bool, _ <-chan remotecommand.TerminalSize, _ time.Duration) error {
	cmd, err := w.command(w.node.life, words) //nolint:contextcheck // it must end with the node
	if err != nil {
		return err
	}
	cmd.Stdin = stdin
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	cmd.WaitDelay = time.Second // The client may keep standard input open.
	err = cmd.Run()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		return utilexec.CodeExitError{Err: err, Code: failed.ExitCode()}
	}
	if errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	return err
}

// serveLog serves the container's log. Of kubectl's options it knows --previous, --tail and --follow.
func (w *worker) serveLog(response http.ResponseWriter, r *http.Request) error {
	name := w.log()
	if r.FormValue("previous") == "true" {
		name += ".previous"
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	text, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	if count, err := strconv.Atoi(r.FormValue("tailLines")); err == nil {
		lines := bytes.SplitAfter(text, []byte("\n")) // The last element is what follows the last line.
		text = bytes.Join(lines[max(0, len(lines)-1-count):], nil)
	}
	_, err = response.Write(text)
	for err == nil && r.FormValue("follow") == "true" && w.sleep(r.Context(), probePeriod) {
		_, err = io.Copy(response, file)
		err = errors.Join(err, http.NewResponseController(response).Flush())
	}
	return err
}

func (w *worker) servePorts(response http.ResponseWriter, r *http.Request) error {
	options, err := portforward.NewV4Options(r)
	if err != nil {
		return err
	}
	portforward.ServePortForward(response, r, w, w.pod.Name, string(w.pod.UID), options,
		idleTimeout, remotecommand.DefaultStreamCreationTimeout, portforward.SupportedProtocols)
	return nil
}

// PortForward implements portforward.PortForwarder.
func (w *worker) PortForward(ctx context.Context, _, _ string, port int32, stream io.ReadWriteCloser) error {
	container, err := new(net.Dialer).DialContext(ctx, "tcp", w.address(intstr.FromInt32(port)))
	if err != nil {
		return err
	}
	Splice(stream, container)
	return nil
}
