apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  name: eth-usdc
  namespace: trading
spec:
  economics:
    burnShareBps: 0
    capital: "10000"
    feeBpsBuy: 30
    feeBpsSell: 30
    gasUnitCost: "15"
    minProfit: "0"
    slippageBpsLimit: 50
    tradeQuantity: "1"
  engine:
    type: Embedded
  lease:
    duration: 5m
  market: ETH/USD
  mode: Live
  oracle:
    exchanges:
    - Kraken
    - Coinbase
    - Bitstamp
    maxAge: 1m
    maxSkew: 0s
    minQuorum: 2
    toleranceBps: 50
  quarantine:
    clearTicks: 10
    failHoldTicks: 2
    release: Auto
  risk:
    cooldownTicks: 8
    emergencySlippageBps: 200
    maxDrawdownBps: 1500
    maxLossPerDay: "300"
    maxPositionQuantity: "1"
    maxTotalLoss: "1500"
    stopCheckInterval: 10s
    stopLossBps: 300
  strategy:
    every: 1
    history: 300
    program:
      command:
      - python3
      - ema.py
      image: python:3.13-slim
  tick:
    deadline: 30s
    interval: 1h
  venue:
    uniswapV2:
      account: "0x00000000000000000000000000000000000000aa"
      base: 0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2
      chainID: 1
      confirmations: 12
      gasMarginBps: 15000
      maxGasPriceGwei: 100
      nativePrice: "0"
      quote: 0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48
      rpcURL: https://mainnet.infura.io/v3/$(infura)
      secretRef:
        name: wallet
