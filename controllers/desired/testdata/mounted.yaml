apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: eth-usd
  namespace: trading
spec:
  economics:
    burnShareBps: 1000
    capital: "100000"
    feeBpsBuy: 0
    feeBpsSell: 26
    gasUnitCost: "0"
    minProfit: "-1.5"
    slippageBpsLimit: 10
    tradeQuantity: "0.000000001"
  engine:
    type: Embedded
  lease:
    duration: 30s
  mode: Paper
  oracle:
    maxAge: 1.5s
    maxMoveBps: 300
    maxSkew: 2s
    minQuorum: 2
    sources:
    - http:
        headers:
          X-Key: $(token)
        price: $.price
        secretRef:
          name: feed
        time: $.time
        url: https://feed.test/price
      name: kraken
    - name: pyth
      pyth:
        feed: a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1
        secretRef:
          name: pyth
        updates: Stream
        url: https://hermes.test
    - name: recorded
      replay:
        offset: 7
        series: sp500-daily
    - maxAge: 3s
      name: walk
      simulated:
        seed: 4
        stepBps: 0
    toleranceBps: 50
  quarantine:
    clearTicks: 10
    failHoldTicks: 2
    release: Auto
  risk:
    cooldownTicks: 0
    emergencySlippageBps: 200
    maxDrawdownBps: 200
    maxPositionQuantity: "25"
    maxPositionTicks: 12
    stopCheckInterval: 10s
    stopLossBps: 300
  strategy:
    every: 1
    signal:
      bandBps: -5
      bandWindow: 20
      minVolume: "0"
      targetBps: 100
      trendWindow: 0
      volumeWindow: 1
  tick:
    deadline: 1s
    interval: 1s
  venue:
    paper:
      latency: 0s
