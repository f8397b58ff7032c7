apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  market: ETH/USD
  tick: {interval: 1s}
  economics: {capital: "1000", tradeQuantity: "1"}
  oracle:
    sources: [{name: simulated, simulated: {stepBps: 0}}]
  strategy:
    program: {command: [python3, always_long.py]}
  risk: {stopLossBps: 300}
