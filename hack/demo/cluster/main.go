package main

import (
	"context"
	"crypto/tls"
	"errors"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/taudaemon/taudaemon/hack/simulated"
)

func main() {
	if len(os.Args) != 3 || !filepath.IsAbs(os.Args[1]) || !filepath.IsAbs(os.Args[2]) {
		log.Fatal("usage: cluster DIR PROGRAMS, with two absolute folders")
	}
	ctrllog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	orphaned, cancel := context.WithCancel(ctx)
	go func(parent int) {
		for os.Getppid() == parent {
			time.Sleep(200 * time.Millisecond)
		}
		cancel()
	}(os.Getppid())
	err := run(orphaned, os.Args[1], os.Args[2])
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// run runs the cluster until ctx ends.
func run(ctx context.Context, dir, programs string) (err error) {
	plane, certificate, err := newControlPlane(dir, programs)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, plane.Stop()) }()
	config, err := plane.Start()
	if err != nil {
		return err
	}
	node, err := simulated.Start(ctx, config, simulated.Options{
		Dir: dir, Programs: programs, Certificate: &certificate, Log: logr.FromSlogHandler(slog.Default().Handler()),
	})
	if err != nil {
		return err
	}
	defer node.Stop()
	file := filepath.Join(dir, "kubeconfig")
	err = errors.Join(os.WriteFile(file+".new", plane.KubeConfig, 0o600), os.Rename(file+".new", file))
	if err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// newControlPlane configures an API server that identifies itself to the node with a new certificate.
func newControlPlane(dir, programs string) (*envtest.Environment, tls.Certificate, error) {
	certificate, key, err := cert.GenerateSelfSignedCertKey(simulated.Name, nil, nil)
	if err != nil {
		return nil, tls.Certificate{}, err
	}
	file := filepath.Join(dir, "kubelet.pem")
	both := append(certificate, key...)
	pair, err := tls.X509KeyPair(both, both)
	plane := &envtest.Environment{
		UseExistingCluster:       new(false), // The user's variables must not lead to a real cluster.
		ControlPlaneStartTimeout: 2 * time.Minute,
	}
	plane.ControlPlane.GetAPIServer().Configure().
		Set("kubelet-client-certificate", file).
		Set("kubelet-client-key", file)
	// envtest prefers this variable to its own settings.
	return plane, pair, errors.Join(err, os.WriteFile(file, both, 0o600), os.Setenv("KUBEBUILDER_ASSETS", programs))
}
