# Two agents share one Kraken account, each with an API key and a coin of its own.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  mode: Live
  market: ETH/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "3000", tradeQuantity: "0.6", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "90", maxTotalLoss: "450", maxDrawdownBps: 1500, stopLossBps: 300}
  strategy: {http: {url: "http://model.quant.svc/"}}
  venue: {kraken: {secretRef: {name: kraken-eth}}}
