"""A breakout as a service: hold a position above the highest price of the last bars, leave below the lowest.

Run it with python3 breakout.py, and name it in the manifest:

    strategy: {http: {url: "http://127.0.0.1:8000/"}, history: 50}
"""
import json
import os
import signal
import sys
from collections import deque
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

BARS = int(os.environ.get("BARS", "50"))
highs, lows = deque(maxlen=BARS), deque(maxlen=BARS)


def decide(request):
    """Returns the target position and the reason."""
    for bar in request.get("history", []):
        highs.append(bar["high"])
        lows.append(bar["low"])
    price, full = request["price"], len(highs) == BARS
    top, bottom = max(highs, default=price), min(lows, default=price)
    highs.append(request["bar"]["high"])
    lows.append(request["bar"]["low"])
    if not full:
        return "keep", f"seen {len(highs)} of {BARS} bars"
    if price > top:
        return "long", f"{price} is above the highest of {BARS} bars, {top}"
    if price < bottom:
        return "flat", f"{price} is below the lowest of {BARS} bars, {bottom}"
    return "keep", "the price is within its range"


class Strategy(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # otherwise a response waits 40 ms between its header and its body

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        want, why = decide(request)
        response = json.dumps({"tick": request["tick"], "want": want, "why": why}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(response)))
        self.end_headers()
        self.wfile.write(response)

    def log_message(self, *_):
        pass


# As the first process of a container, Python ignores SIGTERM unless it has a handler.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
# taud keeps its connection open. Threads let other clients connect too, such as curl.
ThreadingHTTPServer((os.environ.get("HOST", "127.0.0.1"), int(os.environ.get("PORT", "8000"))), Strategy).serve_forever()
