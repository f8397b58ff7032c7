"""A stand-in of our own, with only the names that taud_freqtrade.py calls. It is not freqtrade."""
