economics:
  burnShareBps: 0
  capital: 1000
  gasUnitCost: 2
  minProfit: "0"
  tradeShareBps: 10000
engine:
  type: Embedded
lease: {}
ledger:
  volume:
    accessMode: ReadWriteOncePod
    onDelete: Retain
    size: 10Gi
logLevel: info
mode: Live
onStop: Keep
oracle:
  exchanges: []
  maxAge: 60s
  maxMoveBps: 0
  maxSkew: 0s
  sources:
  - http:
      price: $.p
      url: https://prices.example/eth
    name: a
  toleranceBps: 50
quarantine:
  clearTicks: 10
  failHoldTicks: 2
  release: Auto
risk:
  emergencySlippageBps: 200
  maxLossPerDay: "30"
  maxTotalLoss: "150"
  stopCheckInterval: 10s
strategy:
  every: 1
  history: 0
  signal:
    bandBps: 50
    bandWindow: 20
    minVolume: "0"
    targetBps: 100
    trendWindow: 1
    volumeWindow: 1
  silentTicks: 0
tick:
  interval: 1m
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
