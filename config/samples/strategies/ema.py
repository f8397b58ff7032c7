"""Two moving averages: hold a position while the fast one is above the slow one.

    taud backtest --data sp500-daily -- python3 strategy/ema.py
    taud run -- python3 strategy/ema.py

Two arguments change the periods of the averages: ema.py 5 20.
"""
import taud


def ema(prices, period):
    """Yields the exponential moving average at each price."""
    weight, average = 2 / (period + 1), prices[0]
    for price in prices:
        average += weight * (price - average)
        yield average


def wants(candles, fast=12, slow=48):
    """Returns a signal for each candle. candles has the lists time, open, high, low, close and volume."""
    close = candles["close"]
    return [
        "keep" if seen < slow else "long" if f > s else "flat"
        for seen, (f, s) in enumerate(zip(ema(close, fast), ema(close, slow)), start=1)
    ]


# An exponential average needs about six periods to forget where it began. Keep
# spec.strategy.history as large as the window, so that the averages are warm after a restart.
taud.run(wants, window=300)
