# The paper agent of `make demo`. Its times are seconds, so that nobody has to wait.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: sp500}
spec:
  market: SPX/USD
  strategy:
    program: {command: [python3, stubborn.py], image: "python:3.13-slim", configMapRef: {name: stubborn}}
  economics: {capital: "100000", tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
  risk:
    stopLossBps: 500
    rules:
    - {name: pause-after-stop, when: stopped, for: 24h, prove: ["after stopped: blocked"]}
    cooldownTicks: 2
  tick: {interval: 500ms, deadline: 2s}
  quarantine: {release: Manual}
  oracle:
    maxAge: 3s
    maxAgeHeld: 6s
    sources:
    - {name: a, http: {url: "http://exchange/price/a", price: $.price, time: $.time}}
    - {name: b, http: {url: "http://exchange/price/b", price: $.price, time: $.time}}
    - {name: c, http: {url: "http://exchange/price/c", price: $.price, time: $.time}}
  lease: {duration: 10s} # the status is updated three times in this time
  ledger: {volume: {size: 64Mi}}
