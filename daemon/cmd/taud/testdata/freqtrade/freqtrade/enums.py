from types import SimpleNamespace

RunMode = CandleType = TradingMode = SimpleNamespace(BACKTEST="backtest", SPOT="spot")
