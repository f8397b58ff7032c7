# Another name would start a new ledger, with new loss limits. It has no allocation.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth-2}
spec:
  mode: Live
  market: ETH/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "3000", tradeQuantity: "0.6", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "90", maxTotalLoss: "450", maxDrawdownBps: 1500, stopLossBps: 300}
  strategy: {http: {url: "http://model.quant.svc/"}}
  venue: {kraken: {secretRef: {name: kraken-eth}}}
