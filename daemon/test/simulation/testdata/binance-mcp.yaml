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
      interval: 15s
    economics:
      capital: "1000"
      tradeShareBps: 9000
      feeBpsBuy: 10
      feeBpsSell: 10
      slippageBpsLimit: 50
    oracle:
      exchanges: [Binance, Kraken, Coinbase]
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
