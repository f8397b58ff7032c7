# The second agent on the account. A loss of one does not stop the other.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: btc}
spec:
  mode: Live
  market: BTC/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "1000", tradeQuantity: "0.007", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "30", maxTotalLoss: "150", maxDrawdownBps: 1500, stopLossBps: 300}
  strategy: {http: {url: "http://model.quant.svc/"}}
  venue: {kraken: {secretRef: {name: kraken-btc}}}
