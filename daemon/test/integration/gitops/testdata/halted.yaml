apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent neither buys nor sells, because its ledger is damaged or incomplete.
      Keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md
    observedGeneration: 3
    reason: Halted
    status: "False"
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent neither buys nor sells, because its ledger is damaged or incomplete.
      Keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md
    observedGeneration: 3
    reason: Halted
    status: Unknown
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the ledger has this agent's signature, and the records that the operator
      saw are unchanged
    observedGeneration: 3
    reason: Witnessed
    status: "True"
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent neither buys nor sells, because its ledger is damaged or incomplete.
      Keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md
    observedGeneration: 3
    reason: Halted
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent neither buys nor sells, because its ledger is damaged or incomplete.
      Keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md
    observedGeneration: 3
    reason: Halted
    status: "True"
    type: Stalled
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod runs the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Halted
