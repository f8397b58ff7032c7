"""A bad strategy: it wants a position at any price, and never sells."""
import taud

taud.run(lambda candles: ["long"] * len(candles["close"]), window=1)
