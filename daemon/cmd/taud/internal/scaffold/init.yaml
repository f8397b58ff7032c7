# A paper-trading agent on recorded prices. The same file serves every command:
#
#   taud check                        validate and summarize it
#   taud backtest --data sp500-daily  test it on a recording
#   taud run                          trade on this machine
#   kubectl apply -k .                trade in a cluster
#
# taud run plays four trading days a second, so all their losses fall into the same 24 hours. The
# agent uses up maxLossPerDay within a minute. To start over, stop it and delete the folder data.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: sp500
spec:
  market: SPX/USD
  tick:
    interval: 250ms          # the time between two ticks
    deadline: 5s             # the time that one may take on a busy machine
  economics:
    capital: "10000"         # the money to trade with
    tradeShareBps: 5000      # a buy spends up to 50 % of the equity; or tradeQuantity, a fixed size
    feeBpsBuy: 1             # the venue's fees, in hundredths of a percent
    feeBpsSell: 1
    slippageBpsLimit: 100    # an order may fill up to 1 % worse than the tick's price
  oracle:
    sources:                 # with real prices, use at least three sources
    - name: sp500            # the S&P 500 from 2000 to 2020
      replay: {series: sp500-daily}
  strategy:
    program:
      command: [python3, ema.py]
      env:                   # the periods of its two moving averages
      - {name: FAST, value: "12"}
      - {name: SLOW, value: "48"}
      image: python:3.13-slim   # only a cluster needs these two
      configMapRef: {name: sp500-strategy} # its files are the working folder: see kustomization.yaml
    history: 300             # the bars that your strategy gets when it starts
  risk:                      # no strategy can override these; to do without a stop, delete its line
    maxLossPerDay: "400"     # in any 24 hours; a buy is cut until its worst case fits
    maxTotalLoss: "2000"     # in all
    maxDrawdownBps: 2500     # this far below the highest equity, sell and wait for you; 100 is 1 %
    stopLossBps: 500         # sell 5 % below the entry price
    trailingStopBps: 800     # sell 8 % below the highest price at a tick since then
    cooldownTicks: 5         # after a sale, wait 5 recorded days; with real prices, write cooldown: 5d
