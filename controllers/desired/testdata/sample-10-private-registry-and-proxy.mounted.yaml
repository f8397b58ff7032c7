apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: eth-usd
  namespace: trading
spec:
  economics:
    burnShareBps: 0
    capital: "100000"
    feeBpsBuy: 30
    feeBpsSell: 30
    gasUnitCost: "0"
    minProfit: "0"
    slippageBpsLimit: 10
    tradeQuantity: "0.1"
  engine:
    type: Embedded
  lease:
    duration: 30s
  market: ETH/USD
  mode: Paper
  oracle:
    exchanges:
    - Kraken
    - Coinbase
    - Bitstamp
    maxAge: 1m
    maxSkew: 0s
    minQuorum: 2
    toleranceBps: 50
  quarantine:
    clearTicks: 10
    failHoldTicks: 2
    release: Auto
  risk:
    cooldownTicks: 8
    emergencySlippageBps: 200
    maxDrawdownBps: 200
    maxPositionQuantity: "0.1"
    maxPositionTicks: 12
    stopCheckInterval: 10s
  strategy:
    every: 1
    signal:
      bandBps: 50
      bandWindow: 20
      minVolume: "0"
      targetBps: 100
      trendWindow: 1
      volumeWindow: 1
  tick:
    deadline: 5s
    interval: 1m
  venue:
    paper:
      latency: 0s
