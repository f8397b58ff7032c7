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
      interval: 15s
    economics:
      capital: "1000"
      tradeShareBps: 9000
      feeBpsBuy: 80
      feeBpsSell: 80
      slippageBpsLimit: 50
    oracle:
      exchanges: [Coinbase, Kraken, Bitstamp]
    strategy:
      inbox:
        secretRef: {name: eth-inbox}
    risk: &risk
      maxLossPerDay: "30"
      maxTotalLoss: "150"
      maxDrawdownBps: 2000
      stopLossBps: 500
      maxTradesPerDay: 5
      cooldown: 5m
      maxHoldingTime: 7d
