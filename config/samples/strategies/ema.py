"""Two moving averages: hold a position while the fast one is above the slow one.

taud writes one request per line to standard input, and reads one response per line from standard output.
The first request has the last bars, so the averages are warm at once. Run it with:

    taud run -- python3 strategy/ema.py

Set spec.strategy.history to 100. Two arguments change the lengths of the averages: ema.py 5 20.
"""
import json
import sys

FAST, SLOW = map(int, sys.argv[1:] or (12, 48))


class Average:
    """An exponential moving average over about n prices."""

    def __init__(self, n):
        self.weight, self.value = 2 / (n + 1), None

    def add(self, price):
        self.value = price if self.value is None else self.value + self.weight * (price - self.value)
        return self.value


fast, slow, seen = Average(FAST), Average(SLOW), 0
for line in sys.stdin:
    request = json.loads(line)
    for bar in request.get("history", []) + [request["bar"]]:
        f, s = fast.add(bar["close"]), slow.add(bar["close"])
        seen += 1
    if seen < SLOW:
        want, why = "keep", f"seen {seen} of {SLOW} bars"
    elif f > s:
        want, why = "long", f"ema {FAST} is above ema {SLOW}"
    else:
        want, why = "flat", f"ema {FAST} is below ema {SLOW}"
    print(json.dumps({"tick": request["tick"], "want": want, "why": why}), flush=True)
