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
    market: ETH/USDT
    venue: {binance: {secretRef: {name: binance}}}
    tick:
      interval: 4h
    economics:
      capital: "10000"
      tradeShareBps: 9000
      feeBpsBuy: 10
      feeBpsSell: 10
      slippageBpsLimit: 50
    oracle:
      exchanges: [Binance, Kraken, Coinbase]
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
      maxLossPerDay: "400"
      maxTotalLoss: "2000"
      maxDrawdownBps: 2500
      stopLossBps: 500
      trailingStopBps: 800
      cooldown: 20h
