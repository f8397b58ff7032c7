# A risk officer covers both agents. No pod restarts, each ledger gets a record, and Enforced turns True.
apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default}
spec:
  budget: "5000"
  allocations:
  - {name: eth, market: ETH/USD, secretRef: {name: kraken-eth}, capital: "3000", maxLossPerDay: "90", maxTotalLoss: "450"}
  - {name: btc, market: BTC/USD, secretRef: {name: kraken-btc}, capital: "1000", maxLossPerDay: "30", maxTotalLoss: "150"}
  limits:
    stopLossBps: 500
    slippageBpsLimit: 50
    emergencySlippageBps: 200
    maxPriceAge: 5m
    requireExchangeStop: true
    exchanges: [Kraken, Coinbase, Bitstamp]
