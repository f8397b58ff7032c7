# The two paper agents of `make demo`. Their times are seconds, so that nobody has to wait.
apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: sp500}
  spec: &spec
    market: SPX/USD
    strategy:
      program: {command: [python3, stubborn.py], image: "python:3.13-slim", configMapRef: {name: stubborn}}
    economics: {capital: "20000", tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
    risk:
      maxLossPerDay: "1000"
      maxTotalLoss: "4000"
      maxDrawdownBps: 2000
      stopLossBps: 500
      rules:
      - {name: pause-after-stop, when: stopped, for: 24h}
      cooldownTicks: 2
    tick: {interval: 500ms, deadline: 2s}
    quarantine: {release: Manual}
    oracle: &oracle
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
- <<: *agent
  metadata: {name: sol}
  spec:
    <<: *spec
    market: SOL/USD
    oracle:
      <<: *oracle
      sources:
      - {name: a, http: {url: "http://exchange/coin/a", price: $.price, time: $.time}}
      - {name: b, http: {url: "http://exchange/coin/b", price: $.price, time: $.time}}
      - {name: c, http: {url: "http://exchange/coin/c", price: $.price, time: $.time}}
