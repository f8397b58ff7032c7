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
    message: the deletion waits, because the agent holds 1 ETH. The agent buys nothing,
      and guards the position until it is sold. To sell now, run kubectl tau flatten
      eth-usd -n trading. To keep the coins without a stop-loss, run kubectl tau flatten
      eth-usd --keep-coins -n trading
    observedGeneration: 3
    reason: HoldsPosition
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the deletion waits, because the agent holds 1 ETH. The agent buys nothing,
      and guards the position until it is sold. To sell now, run kubectl tau flatten
      eth-usd -n trading. To keep the coins without a stop-loss, run kubectl tau flatten
      eth-usd --keep-coins -n trading
    observedGeneration: 3
    reason: HoldsPosition
    status: "True"
    type: Reconciling
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the deletion waits, because the agent holds 1 ETH. The agent buys nothing,
      and guards the position until it is sold. To sell now, run kubectl tau flatten
      eth-usd -n trading. To keep the coins without a stop-loss, run kubectl tau flatten
      eth-usd --keep-coins -n trading
    observedGeneration: 3
    reason: HoldsPosition
    status: "True"
    type: StopDelayed
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod runs the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Deleting
