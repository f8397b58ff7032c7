apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent gets no trading signals, because its strategy's pod is not
      ready. See kubectl describe pod eth-usd-strategy-0 -n trading
    observedGeneration: 3
    reason: WaitingForStrategy
    status: "False"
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
    message: the agent gets no trading signals, because its strategy's pod is not
      ready. See kubectl describe pod eth-usd-strategy-0 -n trading
    observedGeneration: 3
    reason: WaitingForStrategy
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent gets no trading signals, because its strategy's pod is not
      ready. See kubectl describe pod eth-usd-strategy-0 -n trading
    observedGeneration: 3
    reason: WaitingForStrategy
    status: "True"
    type: Reconciling
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod runs the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Pending
