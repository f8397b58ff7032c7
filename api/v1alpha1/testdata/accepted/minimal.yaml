economics:
  burnShareBps: 0
  gasUnitCost: "0"
  minProfit: "0"
  tradeQuantity: "10"
engine:
  type: Embedded
lease: {}
ledger:
  volume:
    accessMode: ReadWriteOncePod
    onDelete: Retain
    size: 10Gi
logLevel: info
mode: Paper
onStop: Keep
oracle:
  exchanges: []
  maxAge: 60s
  maxMoveBps: 0
  maxSkew: 0s
  sources: []
  toleranceBps: 50
quarantine:
  clearTicks: 10
  failHoldTicks: 2
  release: Auto
risk:
  emergencySlippageBps: 200
  stopCheckInterval: 10s
tick:
  interval: 1m
venue: {}
