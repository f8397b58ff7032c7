# A paper agent of `make demo`. Its times are seconds, so that nobody has to wait.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: sp500}
spec:
  market: SPX/USD
  strategy:
    program: {command: [python3, stubborn.py], image: "python:3.13-slim", configMapRef: {name: stubborn}}
  economics: {capital: "20000", tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
  risk:
    maxLossPerDay: "1000"   # USD, in any 24 hours
    maxTotalLoss: "4000"    # USD, in total
    maxDrawdownBps: 2000    # stop trading if the agent's money falls 20 % from its peak
    stopLossBps: 500        # sell 5 % below the entry price
    cooldownTicks: 2
  tick: {interval: 500ms, deadline: 2s}
  quarantine: {release: Manual}
  oracle:
    maxAge: 3s
    maxAgeHeld: 6s
    sources:
    - {name: a, http: {url: "http://exchange/spx/a", price: $.price, time: $.time}}
    - {name: b, http: {url: "http://exchange/spx/b", price: $.price, time: $.time}}
    - {name: c, http: {url: "http://exchange/spx/c", price: $.price, time: $.time}}
  lease: {duration: 10s} # the status is updated three times in this time
  ledger:
    volume: {size: 64Mi}
    archive: {secretRef: {name: archive}}
