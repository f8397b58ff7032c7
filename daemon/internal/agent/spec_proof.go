package agent

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/prove"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// proofRequest returns the request for a proof of the agent's specs with its limits.
func (s *Setup) proofRequest() *proof.Request {
	r := &proof.Request{Limits: proof.Limits(prove.LimitsOf(s.Config.Params))}
	for i, spec := range s.Texts {
		r.Specs[i] = []byte(spec.Text)
	}
	return r
}

// Checkable returns an error if no proof can cover the agent's specs.
func (s *Setup) Checkable() error { return s.proofRequest().Checkable() }

// gateSpecs returns a function that reports whether buys must wait for a proof of the specs, or nil
// if they need not. It does not block.
func (d *daemon) gateSpecs(ctx context.Context) (unproven func() bool) {
	request := d.proofRequest()
	log := d.log.WithName("proof")
	uncheckable := request.Checkable()
	switch {
	case request.Bundled():
		return nil
	case d.Config.Mode != config.ModeLive:
		logging.Warn(log, "mode Paper runs your specs unproven; mode Live buys only after they are proven")
		return nil
	case uncheckable != nil:
		logProof(log, proof.Result{Digest: request.Digest(), Outcome: proof.NotChecked, Detail: uncheckable.Error()})
		return func() bool { return true }
	}
	return d.platform.prove(ctx, d, request)
}

// prove takes the result of the operator's proof from the environment.
func (inPod) prove(_ context.Context, d *daemon, request *proof.Request) (unproven func() bool) {
	if os.Getenv(proof.EnvProven) == request.Digest() {
		return nil
	}
	logging.Warn(d.log.WithName("proof"),
		"buys are denied: the operator has no proof of the specs and limits that this pod has")
	return func() bool { return true }
}

// prove runs the prover in the background, unless a result is saved.
func (h onHost) prove(ctx context.Context, d *daemon, request *proof.Request) (unproven func() bool) {
	log := d.log.WithName("proof")
	digest := request.Digest()
	file := d.proofFile(digest)
	saved, _ := os.ReadFile(file) // If no saved result can be read, the proof runs again.
	if result := proof.ParseResult(saved, digest); result.Outcome.Final() {
		logProof(log, result)
		return func() bool { return result.Outcome != proof.Proven }
	}
	log.Info("proving your specs; buys are denied until that succeeds")
	var proven atomic.Bool
	d.closers.startJob(ctx, proofJob, func(ctx context.Context) {
		result := h.prover(ctx, request)
		if ctx.Err() != nil {
			return
		}
		if result.Outcome.Final() {
			if err := durable.Replace(file, result.JSON()); err != nil {
				log.Error(err, "the result was not saved, so the next start proves the specs again")
			}
		}
		logProof(log, result)
		proven.Store(result.Outcome == proof.Proven)
	})
	return func() bool { return !proven.Load() }
}

// proofFile returns the path of the saved result for the request with that digest. A proof covers the
// daemon's decision code, so a result holds for one version of it.
func (d *daemon) proofFile(digest string) string {
	version := sha256.Sum256([]byte(d.version))
	return filepath.Join(d.Config.Paths.StateDir, fmt.Sprintf("proof-%s-rules%d-%x.json",
		digest[:16], core.LogicVersion, version[:4]))
}

func logProof(log logr.Logger, r proof.Result) {
	if r.Outcome == proof.Proven {
		log.Info("your specs are proven", "digest", r.Digest)
		return
	}
	log.Error(errors.New(r.Detail), "buys are denied: your specs are not proven", "outcome", string(r.Outcome),
		"digest", r.Digest)
}

// runProver runs taud spec gate at the lowest priority. In a process of its own, the proof's heap
// can neither pause a tick for garbage collection nor get the daemon killed for memory.
func runProver(ctx context.Context, r *proof.Request) proof.Result {
	failed := func(err error) proof.Result {
		return proof.Result{Digest: r.Digest(), Outcome: proof.Unfinished, Detail: "the prover failed: " + err.Error()}
	}
	self, err := os.Executable()
	if err != nil {
		return failed(err)
	}
	var out strings.Builder
	cmd := exec.CommandContext(ctx, self, "spec", "gate")
	cmd.Env = append(os.Environ(), proof.EnvRequest+"="+r.JSON())
	cmd.Stdout = &out
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return failed(err)
	}
	// On Linux each thread has its own priority, so set it for the whole process group.
	// A failure only leaves the prover at normal priority.
	_ = unix.Setpriority(unix.PRIO_PGRP, cmd.Process.Pid, 19)
	if err := cmd.Wait(); err != nil {
		return failed(err)
	}
	return proof.ParseResult([]byte(out.String()), r.Digest())
}
