apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped while spec.suspend is true. The volume with its
      ledger is kept
    observedGeneration: 3
    reason: Suspended
    status: Unknown
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped while spec.suspend is true. The volume with its
      ledger is kept
    observedGeneration: 3
    reason: Suspended
    status: Unknown
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped while spec.suspend is true. The volume with its
      ledger is kept
    observedGeneration: 3
    reason: Suspended
    status: Unknown
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped while spec.suspend is true. The volume with its
      ledger is kept
    observedGeneration: 3
    reason: Suspended
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the next pod will run the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Suspended
