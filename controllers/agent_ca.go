package controllers

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// This file passes the operator's CA certificates on to the running agents. No event announces a change,
// because each report of a daemon causes a reconcile anyway.

// caPoll is the time between two reads of the file.
const caPoll = 5 * time.Second

// maxAgentCABytes is the most that the ConfigMap with the certificates can hold.
const maxAgentCABytes = 1 << 20

// AgentCA is a PEM file with certificates for the agents to trust. It is safe for concurrent use.
type AgentCA struct {
	file   string
	latest atomic.Pointer[caBundle]
}

type caBundle struct {
	text string
	hash uint64
}

// ReadAgentCA reads the file. It returns an error unless the file has a certificate.
func ReadAgentCA(file string) (*AgentCA, error) {
	ca := &AgentCA{file: file}
	return ca, ca.read()
}

// read keeps the last certificates if the file has none, because no daemon starts with such a file.
func (ca *AgentCA) read() error {
	text, err := usertext.ReadFile(ca.file, maxAgentCABytes)
	if err != nil {
		return err
	}
	if last := ca.latest.Load(); last != nil && last.text == string(text) {
		return nil
	}
	if !x509.NewCertPool().AppendCertsFromPEM(text) {
		return fmt.Errorf("%s: expected certificates in PEM, found none", ca.file)
	}
	ca.latest.Store(&caBundle{text: string(text), hash: plan.Hash(string(text))})
	return nil
}

// Start implements manager.Runnable. It follows the file's changes until ctx ends.
func (ca *AgentCA) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := ca.read(); err != nil {
			log.FromContext(ctx).Error(err, "--agent-ca-file is unusable, so the agents keep their certificates")
		}
	}, caPoll)
	return nil
}

// NeedLeaderElection implements manager.LeaderElectionRunnable. A replica that becomes leader must not
// bring back the certificates of its start.
func (*AgentCA) NeedLeaderElection() bool { return false }

// hash identifies the latest certificates. It returns 0 if ca is nil.
func (ca *AgentCA) hash() uint64 {
	if ca == nil {
		return 0
	}
	return ca.latest.Load().hash
}

// certificates applies the ConfigMap with the operator's certificates, whatever holds the pod's update up.
func (a *applier) certificates(ctx context.Context) status.Result {
	td := a.observed.TauDaemon
	name := desired.CAName(td.Name)
	if a.CA == nil || !slices.Contains(a.observed.NeededConfigMaps(), name) {
		return status.Result{}
	}
	return applyChild(ctx, a, a.observed.ConfigMap(name), desired.BuildCA(td, a.CA.latest.Load().text))
}

// needsCertificates reports whether a pod is about to start that would wait for that ConfigMap in vain.
func (a *applier) needsCertificates(context.Context) bool {
	o := a.observed
	return o.ConfigMap(desired.CAName(o.TauDaemon.Name)) == nil && (o.LiveReplicas() == 0 || a.plan.Replacing)
}
