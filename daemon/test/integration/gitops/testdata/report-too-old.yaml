apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:05:05Z"
    message: the daemon has not reported to the operator for at least 35s, so the
      agent's state is unknown. It normally reports every 10s
    observedGeneration: 3
    reason: StaleReport
    status: Unknown
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:05:05Z"
    message: the daemon has not reported to the operator for at least 35s, so the
      agent's state is unknown. It normally reports every 10s
    observedGeneration: 3
    reason: StaleReport
    status: Unknown
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:05:05Z"
    message: the daemon has not reported to the operator for at least 35s, so the
      agent's state is unknown. It normally reports every 10s
    observedGeneration: 3
    reason: StaleReport
    status: Unknown
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:05:05Z"
    message: the daemon has not reported to the operator for at least 35s, so the
      agent's state is unknown. It normally reports every 10s
    observedGeneration: 3
    reason: StaleReport
    status: Unknown
    type: Ready
  - lastTransitionTime: "2026-01-02T03:05:05Z"
    message: the pod runs the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Unknown
