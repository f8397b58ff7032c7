apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: holder}
spec:
  mode: Paper
  market: ETH/USD
  tick: {interval: 250ms, deadline: 10s}
  oracle: {maxAge: 30s, sources: [{name: feed, http: {url: "http://127.0.0.1:43039/price", price: $.p}}]}
  strategy: {http: {url: "http://127.0.0.1:43039/strategy"}}
  economics: {capital: "1000", tradeQuantity: "2", feeBpsBuy: 10, feeBpsSell: 10}
  risk: {stopLossBps: 300, maxDrawdownBps: 2000, cooldownTicks: 2}
  ledger: {archive: {secretRef: {name: archive}}}
