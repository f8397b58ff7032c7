# eth has reached its daily limit, and its trader raises it. The agent is Stalled, and keeps its pod.
# Deleting and applying it again, or Paper and back, finds the same ledger with the same loss.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  mode: Live
  market: ETH/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "3000", tradeQuantity: "0.6", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "400", maxTotalLoss: "450", maxDrawdownBps: 1500, stopLossBps: 300}
  strategy: {http: {url: "http://model.quant.svc/"}}
  venue: {kraken: {secretRef: {name: kraken-eth}}}
