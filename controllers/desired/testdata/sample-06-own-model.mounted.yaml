apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: eth-model
  namespace: trading
spec:
  economics:
    burnShareBps: 0
    capital: "1000"
    feeBpsBuy: 30
    feeBpsSell: 30
    gasUnitCost: "0"
    minProfit: "0"
    slippageBpsLimit: 10
    tradeShareBps: 5000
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
    maxDrawdownBps: 1500
    maxLossPerDay: "30"
    maxTotalLoss: "150"
    maxTradesPerDay: 6
    stopCheckInterval: 10s
    stopLossBps: 300
  strategy:
    every: 1
    history: 200
    program:
      image: registry.example/eth-model:1.4
  tick:
    deadline: 5s
    interval: 1m
  venue:
    paper:
      latency: 0s
