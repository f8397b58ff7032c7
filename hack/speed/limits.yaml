# Stops and loss limits, of which some settings use up the total.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: limits}
spec:
  economics: {capital: "10000", tradeShareBps: 5000, feeBpsBuy: 10, feeBpsSell: 10}
  risk:
    maxLossPerDay: "400"
    maxTotalLoss: "3000"
    maxDrawdownBps: 10000
    stopLossBps: 300
    trailingStopBps: 400
    cooldownTicks: 5
  strategy: {program: {command: [python3, ema.py, "12", "48"]}, history: 300}
