# Mode Live without real money: Binance's Demo Mode, with a key from https://demo.binance.com.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth-usdt}
spec:
  mode: Live
  market: ETH/USDT
  tick: {interval: 1h}
  oracle: {exchanges: [Binance, Kraken, Coinbase]}
  economics: {capital: "1000", tradeQuantity: "0.1", feeBpsBuy: 10, feeBpsSell: 10, slippageBpsLimit: 50}
  risk: {maxLossPerDay: "30", maxTotalLoss: "150", maxDrawdownBps: 1500, stopLossBps: 300, exchangeStop: true}
  strategy:                                # ema.py and taud.py come from taud init
    history: 300
    # kubectl create configmap eth-usdt-strategy --from-file=ema.py --from-file=taud.py
    program: {command: [python3, ema.py], image: "python:3.13-slim", configMapRef: {name: eth-usdt-strategy}}
  venue: {binance: {environment: Demo, secretRef: {name: binance-demo}}}
