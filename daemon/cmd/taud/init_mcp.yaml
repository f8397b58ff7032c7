# A language model paper trades on real prices, within limits that its tools can't change.
#
#   taud check   show the limits, and the worst case
#   taud run     start the agent; mcp.json connects your MCP client to it
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: btc
spec:
  mode: Paper
  market: BTC/USD
  tick:
    interval: 15s # a proposal that can trade does not wait for it
  economics:
    capital: "1000" # the money to trade with
    tradeShareBps: 2500 # a buy spends up to 25 % of the equity
    feeBpsBuy: 40 # the venue's fees, in hundredths of a percent
    feeBpsSell: 40
  oracle:
    exchanges: [Coinbase, Kraken, Bitstamp] # each must list the market
  strategy:
    inbox:
      secretRef: {name: inbox} # the token is in secrets/inbox/token
  risk:
    maxLossPerDay: "30" # in any 24 hours; a buy is cut until its worst case fits
    maxTotalLoss: "150" # in all
    maxDrawdownBps: 2000 # 20 % below the highest equity: sell, and wait for your release
    stopLossBps: 300 # sell 3 % below the entry price
    maxTradesPerDay: 5
    cooldownTicks: 20 # no new entry for 5 minutes after a sell
    maxPositionTicks: 40320 # sell after 7 days, in case the model never comes back
