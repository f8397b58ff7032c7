"""A breakout: hold a position above the highest price of the last bars, leave below the lowest.

Run it as a service with PORT=8000 python3 breakout.py, and name it in the manifest:

    strategy: {http: {url: "http://127.0.0.1:8000/"}, history: 50}
"""
import os

import taud

BARS = int(os.environ.get("BARS", "50"))


def wants(candles):
    """Yields a signal for each candle, with the reason that taud why shows."""
    for i, price in enumerate(candles["close"]):
        if i < BARS:
            yield {"want": "keep", "why": f"seen {i + 1} of {BARS} bars"}
            continue
        top, bottom = max(candles["high"][i - BARS:i]), min(candles["low"][i - BARS:i])
        if price > top:
            yield {"want": "long", "why": f"{price} is above the highest of {BARS} bars, {top}"}
        elif price < bottom:
            yield {"want": "flat", "why": f"{price} is below the lowest of {BARS} bars, {bottom}"}
        else:
            yield {"want": "keep", "why": f"the price is within the range of {BARS} bars"}


taud.run(wants, window=BARS + 1)
