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
    message: the agent is stopped while spec.suspend is true, so no daemon guards
      its position. For now, the agent holds 1 ETH. To start the daemon again, set
      spec.suspend to false
    observedGeneration: 3
    reason: FlattenIncomplete
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped while spec.suspend is true, so no daemon guards
      its position. For now, the agent holds 1 ETH. To start the daemon again, set
      spec.suspend to false
    observedGeneration: 3
    reason: FlattenIncomplete
    status: "True"
    type: Stalled
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the next pod will run the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Stalled
