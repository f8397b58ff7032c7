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
    message: the agent is stopped, and no daemon guards its position. For now, the
      agent holds 1 ETH. Set spec.suspend to false, so that the daemon starts again.
      To sell now, run kubectl tau flatten eth-usd -n trading. To keep the coins without
      a stop-loss, run kubectl tau flatten eth-usd --keep-coins -n trading
    observedGeneration: 3
    reason: PositionUnguarded
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped, and no daemon guards its position. For now, the
      agent holds 1 ETH. Set spec.suspend to false, so that the daemon starts again.
      To sell now, run kubectl tau flatten eth-usd -n trading. To keep the coins without
      a stop-loss, run kubectl tau flatten eth-usd --keep-coins -n trading
    observedGeneration: 3
    reason: PositionUnguarded
    status: "True"
    type: Stalled
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the agent is stopped, and no daemon guards its position. For now, the
      agent holds 1 ETH. Set spec.suspend to false, so that the daemon starts again.
      To sell now, run kubectl tau flatten eth-usd -n trading. To keep the coins without
      a stop-loss, run kubectl tau flatten eth-usd --keep-coins -n trading
    observedGeneration: 3
    reason: PositionUnguarded
    status: "True"
    type: StopDelayed
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the next pod will run the latest manifest (generation 3)
    observedGeneration: 3
    reason: UpToDate
    status: "True"
    type: UpToDate
  observedGeneration: 3
  state: Stalled
