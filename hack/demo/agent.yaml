# A patch for the manifest of taud init. The agent reads price feeds that the demo can break, and has
# short averages, so that it soon reaches its limit of trades.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: sp500}
spec:
  tick: {interval: 500ms, deadline: 1s}
  quarantine: {clearTicks: 6}
  oracle:
    maxAge: 3s
    maxAgeHeld: 5s
    toleranceBps: 500
    sources:
    - {name: a, http: {url: "http://feed-a.feeds.svc.cluster.local/price", price: $.price, time: $.time}}
    - {name: b, http: {url: "http://feed-b.feeds.svc.cluster.local/price", price: $.price, time: $.time}}
    - {name: c, http: {url: "http://feed-c.feeds.svc.cluster.local/price", price: $.price, time: $.time}}
  economics: {feeBpsBuy: 5, feeBpsSell: 5, slippageBpsLimit: 20, capital: "100000", tradeShareBps: null, tradeQuantity: "2"}
  strategy:
    program: {env: [{name: FAST, value: "2"}, {name: SLOW, value: "4"}]}
  risk: {maxDrawdownBps: 2000, cooldownTicks: 2, maxTradesPerDay: 3}
  ledger: {volume: {size: 64Mi}}
  lease: {duration: 10s}
