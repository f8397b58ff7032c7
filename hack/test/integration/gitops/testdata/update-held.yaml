apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: nothing blocks buys, except during a trade and its cooldown
    observedGeneration: 3
    reason: Allowed
    status: "True"
    type: CanBuy
  - lastTransitionTime: null
    message: 'the last tick had no anomaly; fresh: a quorum'
    observedGeneration: 3
    reason: AsReported
    status: "True"
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: signed by the pinned key, and consistent with all heads seen before
    observedGeneration: 3
    reason: Witnessed
    status: "True"
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: running as specified
    observedGeneration: 3
    reason: Ready
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: 'a new version waits while the daemon is the sole guard of a position:
      the agent holds 1; at 2026-01-03T03:04:05Z the update proceeds anyway, and the
      position is kept'
    observedGeneration: 3
    reason: HoldsPosition
    status: "False"
    type: UpToDate
  observedGeneration: 3
  state: Running
