# A zero that is written is not replaced by a default.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: zeros}
spec:
  market: ETH/USD
  economics: {tradeQuantity: "10", feeBpsBuy: 0, feeBpsSell: 0, slippageBpsLimit: 0}
  oracle: {sources: [{name: a, simulated: {stepBps: 0}}]}
  risk: {cooldownTicks: 0}
  strategy: {signal: {bandBps: 0, targetBps: 0, trendWindow: 0}}
  venue: {kraken: {}}
