apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: eth-usd
  namespace: trading
spec:
  economics:
    burnShareBps: 0
    capital: "200"
    feeBpsBuy: 80
    feeBpsSell: 80
    gasUnitCost: "0"
    minProfit: "0"
    slippageBpsLimit: 50
    tradeQuantity: "0.02"
  engine:
    type: Embedded
  lease:
    duration: 30s
  market: ETH/USD
  mode: Live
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
    exchangeStop: true
    maxDrawdownBps: 1500
    maxLossPerDay: "6"
    maxPositionQuantity: "0.02"
    maxTotalLoss: "30"
    stopCheckInterval: 10s
    stopLossBps: 300
  strategy:
    every: 1
    history: 300
    program:
      command:
      - python3
      - ema.py
      image: python:3.13-slim
  tick:
    deadline: 5s
    interval: 1h
  venue:
    kraken:
      secretRef:
        name: kraken
      url: https://api.kraken.com
