apiVersion: v1
kind: Namespace
metadata: {name: demo, labels: {pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: sp500, namespace: demo}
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
  economics: {feeBpsBuy: 5, feeBpsSell: 5, slippageBpsLimit: 20, tradeQuantity: "2"}
  # config/samples/strategies/breakout.py wants to hold above the highest price of the last bars. The specs decide.
  strategy:
    history: 4
    program: {image: localhost/breakout:dev, env: [{name: BARS, value: "4"}]}
  risk: {maxDrawdownBps: 2000, cooldownTicks: 2, maxTradesPerDay: 3}
  ledger: {volume: {size: 64Mi}}
  lease: {duration: 10s}
