apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: 'the agent is quarantined (OracleStale: too few price sources agreed).
      It buys again by itself once the fault is over'
    observedGeneration: 3
    reason: Quarantined
    status: "False"
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: 1 of 3 sources agrees, 2 needed
    observedGeneration: 3
    reason: OracleStale
    status: "False"
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the ledger has this agent's signature, and the records that the operator
      saw are unchanged
    observedGeneration: 3
    reason: Witnessed
    status: "True"
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: 'the daemon is running, but the agent is quarantined (OracleStale: too
      few price sources agreed). It buys again by itself once the fault is over'
    observedGeneration: 3
    reason: Quarantined
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod runs the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Quarantined
