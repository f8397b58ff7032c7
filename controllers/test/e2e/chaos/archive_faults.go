package main

import (
	"context"
	_ "embed"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/s3server"
)

//go:embed archive.yaml
var archiveManifest string

// openArchive starts SeaweedFS behind TLS, with the exchange's certificate, and creates the Secret of
// that name. closeArchive stops it.
func (c *cluster) openArchive(ctx context.Context, secret, certFile, keyFile string) error {
	dir, err := os.MkdirTemp(c.dir, "archive-")
	if err != nil {
		return err
	}
	store, err := s3server.LaunchSeaweedFS(ctx, dir)
	if err != nil {
		return err
	}
	c.store = store
	target, err := url.Parse(store.URL)
	if err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", hostIP+":0")
	if err != nil {
		return err
	}
	// This proxy keeps the header Host, which the requests' signatures cover.
	proxy := httputil.NewSingleHostReverseProxy(target)
	serve := func(w http.ResponseWriter, r *http.Request) {
		for name, down := range c.storeDown.Range {
			if down.(bool) && strings.Contains(r.RequestURI, name.(string)) {
				panic(http.ErrAbortHandler) // closes the connection without a response
			}
		}
		proxy.ServeHTTP(w, r)
	}
	c.storePort = listener.Addr().(*net.TCPAddr).Port
	server := &http.Server{Handler: http.HandlerFunc(serve), ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.ServeTLS(listener, certFile, keyFile) }()
	return c.apply(ctx, strings.NewReplacer(
		"NAME", secret, "URL", "https://"+listener.Addr().String()+"/"+s3server.Bucket+"/chaos",
		"PORT", strconv.Itoa(c.storePort),
		"KEY_ID", s3server.AccessKeyID, "SECRET", s3server.SecretAccessKey).Replace(archiveManifest))
}

// closeArchive stops the store, if there is one.
func (c *cluster) closeArchive() {
	if c.store != nil {
		c.store.Stop()
	}
}

// status returns the agent's status, which is empty if it can't be read.
func (a *agent) status(ctx context.Context) *v1alpha1.TauDaemonStatus {
	td := a.resource()
	_ = a.Get(ctx, client.ObjectKeyFromObject(td), td) // the callers poll
	return &td.Status
}

// archived waits until the operator has witnessed a head in the archive.
func (a *agent) archived(ctx context.Context) error {
	return wait(ctx, 2*time.Minute, "an archived head of "+a.name, func() bool {
		a.before = a.status(ctx)
		return a.before.Archive != nil && a.before.Archive.WitnessedIn != ""
	})
}

// loseVolume takes every file off the volume. The judge still gets them.
func (a *agent) loseVolume(ctx context.Context) error {
	disk := a.folder(2)
	lost := filepath.Join(a.dir, "lost-"+a.name)
	a.otherDisks = append(a.otherDisks, lost)
	if err := command(ctx, "", "cp", "-a", disk, lost); err != nil {
		return err
	}
	return command(ctx, "", "find", disk, "-mindepth", "1", "-delete")
}

// emptyVolume kills the process, which then restarts on an empty volume.
func emptyVolume(a *agent, ctx context.Context) error {
	return all(send(syscall.SIGSTOP), (*agent).loseVolume, send(syscall.SIGKILL))(a, ctx)
}

// restoresItself waits until a later daemon ticks, and the operator has witnessed that it continues
// the same ledger. A patient agent must have any position and its exchange stop. It logs the time
// that this took.
func restoresItself(a *agent, ctx context.Context) error {
	var s *v1alpha1.TauDaemonStatus
	err := wait(ctx, 5*time.Minute, "a daemon of "+a.name+" on a restored ledger", func() bool {
		s = a.status(ctx)
		stall := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStalled)
		runs := s.State == v1alpha1.StateRunning || stall != nil && stall.Reason == v1alpha1.ReasonTrialFailed
		ticks := runs && s.Daemon.Epoch > a.before.Daemon.Epoch &&
			meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionHealthy)
		guards := s.Position != nil && s.Position.Quantity == positionLimit.String() &&
			meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProtected)
		flat := s.Position != nil && s.Position.Quantity == "0" && a.account.held() == 0
		return ticks && (guards || flat || !a.patient) &&
			meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionLedgerConsistent)
	})
	if err != nil {
		return fmt.Errorf("%w; its conditions: %+v", err, s.Conditions)
	}
	fmt.Fprintf(os.Stderr, "chaos: %s guards again on %s, %.1f s after the fault\n",
		a.name, s.Daemon.Node, time.Since(a.fault).Seconds())
	if want := a.before.Ledger.Origin; s.Ledger.Origin != want {
		return fmt.Errorf("expected the origin %s, found %s", want, s.Ledger.Origin)
	}
	return nil
}
