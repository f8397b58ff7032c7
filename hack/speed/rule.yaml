# A rule of the owner, and trading hours.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: rule}
spec:
  economics: {capital: "1000000", tradeQuantity: "1", feeBpsBuy: 10, feeBpsSell: 10}
  risk:
    maxDrawdownBps: 10000
    stopLossBps: 500
    tradingHours: {from: "09:30", to: "22:00", timeZone: America/New_York}
    rules:
    - {name: losses, when: "count(lost, 24h) >= 3", for: 4h}
  strategy: {program: {command: [python3, ema.py, "12", "48"]}, history: 300}
