# An agent without a cooldown. Its stops are out of the price's reach, unless a round lets that fall.
# invariant_checks.go knows the interval, the quantity, the lease duration, and the deadline that follows.
apiVersion: v1
kind: Secret
metadata: {name: ACCOUNT, namespace: chaos}
stringData: {api-key: key, private-key: SECRET, allowed-hosts: HOST}
---
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: NAME, namespace: chaos}
spec:
  mode: Live
  market: ETH/USD
  onStop: STOP
  tick: {interval: 1s}
  quarantine: {clearTicks: 6}
  oracle:
    maxAge: 5s
    toleranceBps: 500
    sources:
    - {name: a, http: {url: "SERVICE/price/a", price: $.price, time: $.time}}
    - {name: b, http: {url: "SERVICE/price/b", price: $.price, time: $.time}}
    - {name: c, http: {url: "SERVICE/price/c", price: $.price, time: $.time}}
  economics: {capital: "100000", feeBpsBuy: 5, feeBpsSell: 5, slippageBpsLimit: 50, tradeQuantity: "2"}
  strategy: STRATEGY
  risk: {maxLossPerDay: "1000000", maxTotalLoss: "1000000", maxDrawdownBps: 9000, cooldownTicks: 0, stopLossBps: 300, exchangeStop: PROTECTED}
  venue:
    kraken: {url: "EXCHANGE", secretRef: {name: ACCOUNT}}
  ledger: {volume: {size: 64Mi, storageClassName: "CLASS"}, ARCHIVE}
  lease: {duration: 30s} # the default, except without an exchange stop
