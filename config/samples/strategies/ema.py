"""Two moving averages: hold a position while the fast one is above the slow one.

The variables FAST and SLOW set their periods, in spec.strategy.program.env. So do two arguments,
as in ema.py 5 20, which a search varies without restarting Python.
"""
import os

import taud

FAST = int(os.environ.get("FAST", "12"))
SLOW = int(os.environ.get("SLOW", "48"))


def ema(prices, period):
    """Yields the exponential moving average at each price."""
    weight, average = 2 / (period + 1), prices[0]
    for price in prices:
        average += weight * (price - average)
        yield average


def wants(candles, fast=FAST, slow=SLOW):
    """Returns a signal for each candle. candles has the lists time, open, high, low, close and volume."""
    close = candles["close"]
    return [
        "keep" if seen < slow else "long" if f > s else "flat"
        for seen, (f, s) in enumerate(zip(ema(close, fast), ema(close, slow)), start=1)
    ]


# An exponential average needs about six periods to forget where it began. Keep
# spec.strategy.history as large as the window, so that the averages are warm after a restart.
taud.run(wants, window=300)
