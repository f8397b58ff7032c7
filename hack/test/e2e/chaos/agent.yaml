# An agent that trades every few seconds: the price is always "low", the trend always up, and there is no cooldown.
# judge.go knows the interval, the quantity, and the deadline and lease duration that follow.
apiVersion: v1
kind: Secret
metadata: {name: ACCOUNT, namespace: chaos}
stringData: {api-key: key, private-key: SECRET, allowed-hosts: HOST}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: chaos-NAME}
spec:
  capacity: {storage: 64Mi}
  accessModes: [ReadWriteOncePod]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: ""
  claimRef: {namespace: chaos, name: NAME-taud}
  hostPath: {path: VOLUME, type: Directory}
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
    - {name: a, http: {url: "PRICES/a", price: $.price, time: $.time}}
    - {name: b, http: {url: "PRICES/b", price: $.price, time: $.time}}
    - {name: c, http: {url: "PRICES/c", price: $.price, time: $.time}}
  economics: {capital: "100000", feeBpsBuy: 5, feeBpsSell: 5, slippageBpsLimit: 50, tradeQuantity: "2"}
  strategy: {signal: {bandWindow: 2, bandBps: -5000, targetBps: 10, trendWindow: 0}}
  risk: {maxDailyLossBps: 9000, maxDrawdownBps: 9000, cooldownTicks: 0}
  venue:
    kraken: {url: "EXCHANGE", secretRef: {name: ACCOUNT}}
  ledger: {volume: {size: 64Mi, storageClassName: ""}}
  lease: {onRisk: RISK}
