package desired

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
)

// This file builds probes for containers that need none. Common admission policies reject a
// container unless it has a readiness and a liveness probe, and those two differ.

// never is a probe's delay in seconds, or its number of failures, that no pod lives to see.
const never = math.MaxInt32

// These are the ports of probes that never run. Nothing listens on them.
const (
	idleReadinessPort = 1
	idleLivenessPort  = 2
)

// idleProbe returns a probe that never runs. As a readiness probe, it keeps its pod unready.
func idleProbe(port int32) *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler:        corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(port)}},
		InitialDelaySeconds: never,
	}
}

func tcpProbe(port int32) *applycore.ProbeApplyConfiguration {
	return applycore.Probe().WithTCPSocket(applycore.TCPSocketAction().WithPort(intstr.FromInt32(port)))
}
