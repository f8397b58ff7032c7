# A RiskPolicy covers only Live agents. This one trades play money at a simulated exchange,
# hack/demo/exchange, which runs on the machine that hosts the cluster.
apiVersion: v1
kind: Namespace
metadata: {name: desk, labels: {pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: v1
kind: Secret
metadata: {name: simulated, namespace: desk}
stringData: {api-key: simulated, private-key: c2VjcmV0, allowed-hosts: 10.240.0.1}
---
apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default, namespace: desk}
spec:
  budget: "5000"
  allocations:
  - {name: simulated-eth, market: ETH/USD, secretRef: {name: simulated}, capital: "3000"}
  limits: {maxDailyLossBps: 200, stopLossBps: 500}
---
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: simulated-eth, namespace: desk}
spec:
  mode: Live
  market: ETH/USD
  tick: {interval: 1s}
  oracle:
    maxAge: 10s
    sources:
    - {name: a, http: {url: "https://10.240.0.1:18443/price/a", price: $.price, time: $.time}}
    - {name: b, http: {url: "https://10.240.0.1:18443/price/b", price: $.price, time: $.time}}
    - {name: c, http: {url: "https://10.240.0.1:18443/price/c", price: $.price, time: $.time}}
  economics: {capital: "3000", tradeQuantity: "2", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 20}
  strategy: {http: {url: "https://10.240.0.1:18443/strategy"}}
  risk: {maxDailyLossBps: 200, stopLossBps: 300}
  venue: {kraken: {url: "https://10.240.0.1:18443", secretRef: {name: simulated}}}
  ledger: {volume: {size: 64Mi}}
