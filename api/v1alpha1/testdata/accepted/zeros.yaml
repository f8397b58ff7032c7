economics:
  burnShareBps: 0
  feeBpsBuy: 0
  feeBpsSell: 0
  gasUnitCost: "0"
  minProfit: "0"
  slippageBpsLimit: 0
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
market: ETH/USD
mode: Paper
onStop: Keep
oracle:
  exchanges: []
  maxAge: 60s
  maxMoveBps: 0
  maxSkew: 0s
  sources:
  - name: a
    simulated:
      stepBps: 0
  toleranceBps: 50
quarantine:
  clearTicks: 10
  failHoldTicks: 2
  release: Auto
risk:
  cooldownTicks: 0
  emergencySlippageBps: 200
  stopCheckInterval: 10s
strategy:
  every: 1
  history: 0
  signal:
    bandBps: 0
    bandWindow: 20
    minVolume: "0"
    targetBps: 0
    trendWindow: 0
    volumeWindow: 1
  silentTicks: 0
tick:
  interval: 1m
venue:
  kraken:
    url: https://api.kraken.com
