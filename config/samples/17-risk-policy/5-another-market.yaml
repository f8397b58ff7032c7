# So would another market, after eth was deleted. The allocation is for ETH/USD.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  mode: Live
  market: SOL/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "3000", tradeQuantity: "12", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "90", maxTotalLoss: "450", maxDrawdownBps: 1500, stopLossBps: 300}
  strategy: {http: {url: "http://model.quant.svc/"}}
  venue: {kraken: {secretRef: {name: kraken-eth}}}
