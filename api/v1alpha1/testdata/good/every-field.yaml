apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: every-field}
spec:
  mode: Paper
  market: ETH/USD
  suspend: false
  onStop: Keep
  economics:
    tradeQuantity: "0.02"
    feeBpsBuy: 30
    feeBpsSell: 30
    slippageBpsLimit: 10
    gasUnitCost: "0"
    minProfit: "0"
    burnShareBps: 0
  oracle:
    exchanges: [Kraken, Coinbase]
    minQuorum: 5
    maxAge: 60s
    maxAgeHeld: 3m
    toleranceBps: 50
    maxMoveBps: 0
    maxSkew: 0s
    sources:
    - name: paid
      maxAge: 30s
      http:
        {url: "https://api.example/eth", headers: {X-Key: $(token)}, secretRef: {name: paid}, price: $.p, time: $.t, volume: $.v}
    - name: pyth
      pyth: {url: "https://pyth.example", feed: "0xff61491a931112ddf1bd8147cd1b641375f79f5825126d665480874634fd0ace",
             maxConfidenceBps: 50, updates: Stream, secretRef: {name: pyth}}
    - name: chainlink
      chainlink: {rpcURL: $(rpc-url), secretRef: {name: node}, chainID: 1, feed: "0x5f4eC3Df9cbd43714FE2740f5E3616155c5b8419", decimals: 8}
    - name: pool
      uniswapV2: {rpcURL: $(rpc-url), secretRef: {name: node}, chainID: 1, pair: "0xB4e16d0168e52d35CaCD2c6185b44281Ec28C9Dc",
                  base: "0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2", minReserve: "1000000"}
    - {name: recorded, replay: {series: sp500-daily, offset: 0}}
    - {name: walk, simulated: {seed: 0, start: "100", stepBps: 20}}
  risk:
    maxPositionQuantity: "0.02"
    maxPositionTicks: 12
    maxDrawdownBps: 200
    maxTradesPerDay: 10
    maxLossPerDay: "30"
    maxTotalLoss: "150"
    stopLossBps: 300
    trailingStopBps: 500
    takeProfitBps: 800
    stopCheckInterval: 10s
    trailingStartBps: 100
    takeProfitAfter: [{ticks: 6, bps: 400}]
    exchangeStop: true
    cooldownTicks: 8
    emergencySlippageBps: 200
    tradingHours: {from: "07:00", to: "22:00", timeZone: Europe/Berlin, days: [Mon, Fri]}
  strategy:
    program:
      {image: registry.example/model:1, command: [python, -m, model], configMapRef: {name: model}, env: [{name: A, value: b}], resources: {}}
    candles: Sampled
    every: 1
    timeout: 2s
    history: 200
    silentTicks: 0
  venue:
    paper: {slippageBps: 0, latency: 0s}
    kraken:
      secretRef: {name: kraken}
      url: https://api.kraken.com
  tick:
    interval: 1m
    deadline: 5s
  quarantine: {release: Auto, clearTicks: 10, failHoldTicks: 2}
  engine:
    type: Both
    tau: {image: "registry.example/tau:1", path: /usr/bin/tau, protocol: Session, runs: All}
    specs: {configMapRef: {name: my-specs}}
  ledger:
    retention: 90d
    volume: {size: 10Gi, storageClassName: fast, accessMode: ReadWriteOncePod, onDelete: Retain}
  lease:
    duration: 30s
  logLevel: info
  pod:
    image: registry.example/taudaemon:1
    imagePullSecrets: [{name: registry}]
    resources: {requests: {cpu: 20m, memory: 32Mi}, limits: {memory: 128Mi}}
    env: [{name: HTTPS_PROXY, value: "http://proxy:3128"}]
    caBundleRef: {name: corp-ca}
    labels: {team: quant}
    annotations: {note: x}
    nodeSelector: {disk: nvme}
    tolerations: [{key: spot, operator: Exists}]
    affinity: {}
    topologySpreadConstraints: []
    priorityClassName: trading
