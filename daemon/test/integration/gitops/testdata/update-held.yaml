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
    message: the agent is running as its manifest specifies
    observedGeneration: 3
    reason: Ready
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the update to a new version of the daemon waits until the position is
      sold, because no stop order at the exchange would protect it during the restart.
      For now, the agent holds 1 ETH. At 2026-01-03T03:04:05Z the update proceeds
      anyway, and the position is kept
    observedGeneration: 3
    reason: HoldsPosition
    status: "False"
    type: UpToDate
  observedGeneration: 3
  state: Running
