"""Holds a position until a round raises the price."""
import taud


def wants(candles):
    """Yields a signal for each candle."""
    for price in candles["close"]:
        yield {"want": "flat" if price > 102 else "long"}


taud.run(wants, window=1)
