apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata:
    name: "eth"
  spec: &spec
    mode: Paper
    market: ETH/USD
    venue: {kraken: {secretRef: {name: kraken}}}
    tick:
      interval: 24h
    economics:
      capital: "5000"
      tradeShareBps: 9000
      feeBpsBuy: 80
      feeBpsSell: 80
      slippageBpsLimit: 50
    oracle: &oracle
      exchanges: [Coinbase, Kraken, Bitstamp]
    strategy:
      program:
        command: [python3, ema.py]
        env:
        - {name: FAST, value: "12"}
        - {name: SLOW, value: "48"}
        image: python:3.13-slim
        configMapRef: {name: eth-strategy}
      history: 300
    risk: &risk
      maxLossPerDay: "200"
      maxTotalLoss: "1000"
      maxDrawdownBps: 2500
      stopLossBps: 1000
      trailingStopBps: 1500
      cooldown: 5d
- <<: *agent
  metadata:
    name: "sol"
  spec:
    <<: *spec
    market: SOL/USD
    oracle:
      <<: *oracle
      exchanges: [Coinbase, Kraken, Bitstamp]
