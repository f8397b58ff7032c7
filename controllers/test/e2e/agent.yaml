# An agent that trades often, so that a test finds it holding: the price is always "low", the trend always up, and there is no cooldown.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: NAME, namespace: agents}
spec:
  tick: {interval: 500ms, deadline: 1s}
  quarantine: {clearTicks: 6}
  oracle:
    maxAge: 3s
    toleranceBps: 500
    sources:
    - {name: a, http: {url: "http://feed-a.feeds.svc.cluster.local/price", price: $.price, time: $.time}}
    - {name: b, http: {url: "http://feed-b.feeds.svc.cluster.local/price", price: $.price, time: $.time}}
    - {name: c, http: {url: "http://feed-c.feeds.svc.cluster.local/price", price: $.price, time: $.time}}
  economics: {capital: "100000", feeBpsBuy: 5, feeBpsSell: 5, slippageBpsLimit: 50, tradeQuantity: "2"}
  strategy: {signal: {bandWindow: 2, bandBps: -5000, targetBps: 10, trendWindow: 0}}
  risk: {maxLossPerDay: "1000000", maxTotalLoss: "1000000", maxDrawdownBps: 9000, cooldownTicks: 0}
  ledger: {volume: {size: 64Mi}}
  lease: {duration: 10s}
