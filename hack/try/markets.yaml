# The three markets of make try, on paper. Each has its own capital and its own loss limits.
apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: sp500}
  spec: &spec
    market: SPX/USD
    oracle:                    # the recorded closes of the S&P 500, from January 2000
      sources: [{name: sp500, replay: {series: sp500-daily}}]
    tick: {interval: 250ms, deadline: 5s} # a busy machine can miss the default of 1s
    economics:
      capital: "10000"
      tradeShareBps: 5000      # a buy spends up to 50 % of the equity
      feeBpsBuy: 1             # in hundredths of a percent
      feeBpsSell: 1
      slippageBpsLimit: 100
    strategy:
      program: {command: [python3, ema.py]}
      history: 300
    risk:                      # no strategy can override these
      maxLossPerDay: "400"     # USD in any 24 hours
      maxTotalLoss: "2000"     # USD in all
      maxDrawdownBps: 2500
      stopLossBps: 500         # sell 5 % below the entry price
      trailingStopBps: 800     # sell 8 % below the highest price since then
      cooldownTicks: 5
# The same settings on two random walks. These are not real prices.
- <<: *agent
  metadata: {name: sim-btc}
  spec:
    <<: *spec
    market: BTC/USD
    oracle: {sources: [{name: simulated, simulated: {seed: 1, start: "60000", stepBps: 80}}]}
- <<: *agent
  metadata: {name: sim-eth}
  spec:
    <<: *spec
    market: ETH/USD
    oracle: {sources: [{name: simulated, simulated: {seed: 2, start: "2000", stepBps: 80}}]}
