apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: uniswap}
spec:
  mode: Live
  oracle: {sources: [{name: a, http: {url: "https://prices.example/eth", price: $.p}}]}
  economics: {capital: 1000, tradeShareBps: 10000, gasUnitCost: 2}
  risk: {maxLossPerDay: "30", maxTotalLoss: "150"}
  strategy: {signal: {}}
  venue:
    uniswapV2:
      rpcURL: https://mainnet.infura.io/v3/$(infura)
      chainID: 1
      base: "0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2"
      quote: "0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48"
      account: "0x00000000000000000000000000000000000000aa"
      secretRef: {name: wallet}
