# The agent of tau_daemon.toml as a manifest, which also burns a share of its profit. That file has no such setting.
# Prices and orders are simulated. docs/reference/original-daemon.md explains both files.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: original}
spec:
  tick: {interval: 250ms, deadline: 1s}
  quarantine: {clearTicks: 10, failHoldTicks: 2}
  oracle:
    maxAge: 1.5s
    minQuorum: 3
    toleranceBps: 50
    sources:
    - {name: simulated-1, simulated: {}}
    - {name: simulated-2, simulated: {}}
    - {name: simulated-3, simulated: {}}
  economics:
    tradeQuantity: "10"
    feeBpsBuy: 30
    feeBpsSell: 30
    slippageBpsLimit: 10
    burnShareBps: 1000  # 10 % of the profit of a sale at the price target
  risk: {cooldownTicks: 8, maxPositionTicks: 12, maxDrawdownBps: 200}
