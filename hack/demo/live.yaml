# The kill switch covers only Live agents. This one trades play money at the simulated exchange.
apiVersion: v1
kind: Secret
metadata: {name: simulated}
stringData: {api-key: simulated, private-key: c2VjcmV0, allowed-hosts: exchange}
---
apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default}
spec:
  budget: "5000"
  allocations:
  - {name: simulated-eth, market: ETH/USD, secretRef: {name: simulated}, capital: "3000"}
  limits: {stopLossBps: 500}
---
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: simulated-eth}
spec:
  mode: Live
  market: ETH/USD
  strategy:
    program: {command: [python3, stubborn.py], image: "python:3.13-slim", configMapRef: {name: stubborn}}
  economics: {capital: "3000", tradeQuantity: "2", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "90", maxTotalLoss: "450", maxDrawdownBps: 1500, stopLossBps: 300}
  tick: {interval: 1s, deadline: 5s}
  oracle:
    maxAge: 10s
    sources:
    - {name: a, http: {url: "https://exchange/coin/a", price: $.price, time: $.time}}
    - {name: b, http: {url: "https://exchange/coin/b", price: $.price, time: $.time}}
    - {name: c, http: {url: "https://exchange/coin/c", price: $.price, time: $.time}}
  venue: {kraken: {url: "https://exchange", secretRef: {name: simulated}}}
  lease: {duration: 20s} # the shortest for Kraken; the first start waits a little longer than this
  ledger: {volume: {size: 64Mi}}
