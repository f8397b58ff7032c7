economics:
  burnShareBps: 0
  feeBpsBuy: 30
  feeBpsSell: 30
  gasUnitCost: "0"
  minProfit: "0"
  slippageBpsLimit: 10
  tradeQuantity: "0.02"
engine:
  specs:
    configMapRef:
      name: my-specs
  tau:
    image: registry.example/tau:1
    path: /usr/bin/tau
    protocol: Session
    runs: All
  type: Both
lease:
  duration: 30s
ledger:
  retention: 90d
  volume:
    accessMode: ReadWriteOncePod
    onDelete: Retain
    size: 10Gi
    storageClassName: fast
logLevel: info
market: ETH/USD
mode: Paper
onStop: Keep
oracle:
  exchanges:
  - Kraken
  - Coinbase
  maxAge: 60s
  maxAgeHeld: 3m
  maxMoveBps: 0
  maxSkew: 0s
  minQuorum: 5
  sources:
  - http:
      headers:
        X-Key: $(token)
      price: $.p
      secretRef:
        name: paid
      time: $.t
      url: https://api.example/eth
      volume: $.v
    maxAge: 30s
    name: paid
  - name: pyth
    pyth:
      feed: 0xff61491a931112ddf1bd8147cd1b641375f79f5825126d665480874634fd0ace
      maxConfidenceBps: 50
      secretRef:
        name: pyth
      updates: Stream
      url: https://pyth.example
  - chainlink:
      chainID: 1
      decimals: 8
      feed: 0x5f4eC3Df9cbd43714FE2740f5E3616155c5b8419
      rpcURL: $(rpc-url)
      secretRef:
        name: node
    name: chainlink
  - name: pool
    uniswapV2:
      base: 0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2
      chainID: 1
      minReserve: "1000000"
      pair: 0xB4e16d0168e52d35CaCD2c6185b44281Ec28C9Dc
      rpcURL: $(rpc-url)
      secretRef:
        name: node
  - name: recorded
    replay:
      offset: 0
      series: sp500-daily
  - name: walk
    simulated:
      seed: 0
      start: "100"
      stepBps: 20
  toleranceBps: 50
pod:
  affinity: {}
  annotations:
    note: x
  caBundleRef:
    name: corp-ca
  env:
  - name: HTTPS_PROXY
    value: http://proxy:3128
  image: registry.example/taudaemon:1
  imagePullSecrets:
  - name: registry
  labels:
    team: quant
  nodeSelector:
    disk: nvme
  priorityClassName: trading
  resources:
    limits:
      memory: 128Mi
    requests:
      cpu: 20m
      memory: 32Mi
  tolerations:
  - key: spot
    operator: Exists
  topologySpreadConstraints: []
quarantine:
  clearTicks: 10
  failHoldTicks: 2
  release: Auto
risk:
  cooldownTicks: 8
  emergencySlippageBps: 200
  exchangeStop: true
  maxDrawdownBps: 200
  maxLossPerDay: "30"
  maxPositionQuantity: "0.02"
  maxPositionTicks: 12
  maxTotalLoss: "150"
  maxTradesPerDay: 10
  stopCheckInterval: 10s
  stopLossBps: 300
  takeProfitAfter:
  - bps: 400
    ticks: 6
  takeProfitBps: 800
  tradingHours:
    days:
    - Mon
    - Fri
    from: "07:00"
    timeZone: Europe/Berlin
    to: "22:00"
  trailingStartBps: 100
  trailingStopBps: 500
strategy:
  candles: Sampled
  every: 1
  history: 200
  program:
    command:
    - python
    - -m
    - model
    configMapRef:
      name: model
    env:
    - name: A
      value: b
    image: registry.example/model:1
    resources: {}
  silentTicks: 0
  timeout: 2s
suspend: false
tick:
  deadline: 5s
  interval: 1m
venue:
  kraken:
    secretRef:
      name: kraken
    url: https://api.kraken.com
  paper:
    latency: 0s
    slippageBps: 0
