# The agent of make try, on paper. Its period was chosen to show a win, a loss and the daily loss
# limit within a minute, so the result says nothing about the strategy.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: sp500}
spec:
  market: SPX/USD
  oracle:                    # the recorded closes of the S&P 500, from February 2010
    sources: [{name: sp500, replay: {series: sp500-daily, offset: 2536}}]
  tick: {interval: 400ms, deadline: 5s} # a busy machine can miss the default of 1s
  economics:
    capital: "10000"
    tradeShareBps: 5000      # a buy spends up to 50 % of the equity
    feeBpsBuy: 1             # in hundredths of a percent
    feeBpsSell: 1
    slippageBpsLimit: 100
  strategy:
    program:
      command: [python3, ema.py]
      env:                   # the periods of its two moving averages
      - {name: FAST, value: "5"}
      - {name: SLOW, value: "20"}
    history: 300
  risk:                      # no strategy can override these
    maxLossPerDay: "250"     # USD in any 24 hours
    maxTotalLoss: "1250"     # USD in all
    maxDrawdownBps: 2500
    stopLossBps: 300         # sell 3 % below the entry price
    cooldownTicks: 5
