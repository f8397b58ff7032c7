# The account may hold much more. This agent trades 1,000 USD, and may lose 30 a day and 150 in all.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  mode: Live
  market: ETH/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "1000", tradeQuantity: "0.2", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "30", maxTotalLoss: "150", maxDrawdownBps: 1500, stopLossBps: 300}
  strategy: {http: {url: "http://model.quant.svc/"}}
  venue: {kraken: {secretRef: {name: kraken-eth}}}
