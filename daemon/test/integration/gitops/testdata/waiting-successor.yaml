apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the operator is waiting for the daemon's first report
    observedGeneration: 3
    reason: NoReport
    status: Unknown
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the operator is waiting for the daemon's first report
    observedGeneration: 3
    reason: NoReport
    status: Unknown
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the operator is waiting for the daemon's first report
    observedGeneration: 3
    reason: NoReport
    status: Unknown
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: this agent can't trade Live, because its exchange account (kraken, Secret
      trading/kraken) is in use by eth-old. Only one agent may trade on an account,
      so delete the other one, which goes once its position is sold. To give this
      agent another account instead, first set its mode to Paper and wait until status.mode
      shows that
    observedGeneration: 3
    reason: AccountInUse
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: this agent can't trade Live, because its exchange account (kraken, Secret
      trading/kraken) is in use by eth-old. Only one agent may trade on an account,
      so delete the other one, which goes once its position is sold. To give this
      agent another account instead, first set its mode to Paper and wait until status.mode
      shows that
    observedGeneration: 3
    reason: AccountInUse
    status: "True"
    type: Stalled
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the latest manifest has not been applied. The Stalled condition says
      why
    observedGeneration: 3
    reason: AccountInUse
    status: "False"
    type: UpToDate
  observedGeneration: 3
  state: Stalled
