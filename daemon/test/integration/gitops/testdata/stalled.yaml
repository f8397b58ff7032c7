apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: nothing blocks a buy
    observedGeneration: 3
    reason: Allowed
    status: "True"
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the daemon found no fault, and has fresh prices from enough sources
    observedGeneration: 3
    reason: AsReported
    status: "True"
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the ledger has this agent's signature, and the records that the operator
      saw are unchanged
    observedGeneration: 3
    reason: Witnessed
    status: "True"
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the operator can't create Service x, because an object of that name already
      exists and does not belong to this agent. Delete or rename that object
    observedGeneration: 3
    reason: NameTaken
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the operator can't create Service x, because an object of that name already
      exists and does not belong to this agent. Delete or rename that object
    observedGeneration: 3
    reason: NameTaken
    status: "True"
    type: Stalled
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod runs the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Stalled
