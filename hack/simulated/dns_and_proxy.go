package simulated

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file stands in for the cluster's DNS and for kube-proxy.

// dial connects to a ready pod of a Service. address is the Service's name and port, as a pod in the
// namespace from would write it. Any other address is refused.
func (n *Node) dial(ctx context.Context, from, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	host = strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(host, "."), ".cluster.local"), ".svc")
	name, namespace, _ := strings.Cut(host, ".")
	service := &corev1.Service{}
	if err := n.cached.Get(ctx, client.ObjectKey{Namespace: cmp.Or(namespace, from), Name: name}, service); err != nil {
		return nil, fmt.Errorf("the simulated node reaches only the Services of its cluster, and %s is none", address)
	}
	var pods corev1.PodList
	err = n.cached.List(ctx, &pods, client.InNamespace(service.Namespace), client.MatchingLabels(service.Spec.Selector))
	if err != nil {
		return nil, err
	}
	for _, offered := range service.Spec.Ports {
		if strconv.Itoa(int(offered.Port)) != port || len(service.Spec.Selector) == 0 {
			continue
		}
		for _, pod := range pods.Items {
			w, err := n.worker(ctx, pod.Namespace, pod.Name)
			if err == nil && (isReady(&pod) || service.Spec.PublishNotReadyAddresses) {
				return new(net.Dialer).DialContext(ctx, "tcp", w.address(offered.TargetPort))
			}
		}
	}
	return nil, fmt.Errorf("no ready pod serves %s", address)
}

// ip returns the address in the pod's status. Nothing listens there. It only identifies the pod to
// podAddress.
func (w *worker) ip() string {
	sum := sha256.Sum256([]byte(w.pod.UID))
	return net.IPv4(127, sum[0]|1, sum[1], sum[2]).String()
}

// podAddress replaces IP:PORT of a pod with the local address of that port. It returns any other
// text unchanged.
func (n *Node) podAddress(text string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, w := range n.workers {
		for number, address := range w.ports {
			if text == net.JoinHostPort(w.ip(), strconv.Itoa(int(number))) {
				return address
			}
		}
	}
	return text
}

// listenOnce returns the local address that belongs to a key. The first call for the key opens a
// listener, and serves it until the node stops.
func (n *Node) listenOnce(key string, serve func(net.Listener)) (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if address, found := n.listeners[key]; found {
		return address, nil
	}
	listener, err := new(net.ListenConfig).Listen(n.life, "tcp", net.JoinHostPort(loopback, "0"))
	if err != nil {
		return "", err
	}
	context.AfterFunc(n.life, func() { _ = listener.Close() })
	go serve(listener)
	n.listeners[key] = listener.Addr().String()
	return n.listeners[key], nil
}

// forwarder returns a local address that leads to a Service's address, for a client that uses no proxy.
func (n *Node) forwarder(from, address string) (string, error) {
	return n.listenOnce("service "+address, func(listener net.Listener) {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer caller.Close()
				if pod, err := n.dial(n.life, from, address); err == nil {
					Splice(caller, pod)
				}
			}()
		}
	})
}

// proxy returns the URL of the HTTP proxy for the pods of a namespace.
func (n *Node) proxy(namespace string) (string, error) {
	address, err := n.listenOnce("proxy "+namespace, func(listener net.Listener) {
		server := &http.Server{Handler: n.proxyHandler(namespace), ReadHeaderTimeout: time.Minute}
		n.retryLater(server.Serve(listener))
	})
	return "http://" + address, err
}

func (n *Node) proxyHandler(namespace string) http.HandlerFunc {
	refuse := func(w http.ResponseWriter, _ *http.Request, err error) {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
	plain := &httputil.ReverseProxy{
		Rewrite:      func(*httputil.ProxyRequest) {}, // A request to a proxy already has its whole URL.
		ErrorHandler: refuse,
		Transport: &http.Transport{DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return n.dial(ctx, namespace, address)
		}},
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect {
			plain.ServeHTTP(w, r)
			return
		}
		pod, err := n.dial(r.Context(), namespace, r.Host)
		if err != nil {
			refuse(w, r, err)
			return
		}
		defer pod.Close()
		caller, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			refuse(w, r, err)
			return
		}
		fmt.Fprint(caller, "HTTP/1.1 200 OK\r\n\r\n")
		Splice(caller, pod)
	}
}

// Splice copies between two connections in both directions until one of them ends, and closes both.
func Splice(a, b io.ReadWriteCloser) {
	ended := make(chan struct{}, 2)
	pass := func(to io.Writer, from io.Reader) {
		_, _ = io.Copy(to, from) // An error ends the connection, as its end does.
		ended <- struct{}{}
	}
	go pass(a, b)
	go pass(b, a)
	<-ended
	_ = a.Close()
	_ = b.Close()
}
