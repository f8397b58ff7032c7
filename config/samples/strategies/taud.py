"""Runs one function as a taud strategy: candles in, a signal for each candle out.

    import taud

    def wants(candles):
        return ["long" if c > o else "flat" for o, c in zip(candles["open"], candles["close"])]

    taud.run(wants, window=200)

taud provides this module to the programs that it starts. A service needs a copy next to its script.
It uses only the standard library. docs/protocol.md describes the protocol that it speaks.
"""
import inspect
import json
import math
import os
import signal
import sys
import traceback

COLUMNS = ("time", "open", "high", "low", "close", "volume")
WANTS = ("long", "flat", "keep")
MAX_REQUEST_BYTES = 16 << 20


def run(wants, window=200):
    """Responds to taud's requests with wants: over HTTP if PORT is set, else on standard input.

    wants gets a dict of lists, oldest first: time (the open time, in Unix milliseconds), open, high,
    low, close and volume (floats). pandas.DataFrame accepts it as it is. Further parameters of wants
    get the script's arguments, as numbers where they are numbers.

    It returns a list, array or Series with one signal for each candle: "long", "flat" or "keep", or
    a dict such as {"want": "long", "size": 0.5, "stop": 95, "target": 110, "why": "breakout"}.

    A signal may depend only on its own candle and the window - 1 candles before it. Live, wants gets
    the last window candles, and its last signal counts. A backtest passes all candles at once.
    """
    if not isinstance(window, int) or window < 1:
        raise ValueError(f"window must be a number of candles, at least 1, got {window!r}")
    strategy = _Strategy(wants, window)
    if "PORT" in os.environ:
        _serve(strategy, os.environ.get("HOST", "127.0.0.1"), int(os.environ["PORT"]))
    else:
        _pipe(strategy)


class _Strategy:
    """Turns requests into calls of the user's function."""

    def __init__(self, wants, window):
        self.wants, self.window = wants, window
        self.takes_args = len(inspect.signature(wants).parameters) > 1  # else it may read sys.argv
        self.bars = []  # the last window bars
        self.target = "keep"  # the last signal that was not keep

    def respond(self, request):
        args = request.get("args", sys.argv[1:])
        if "candles" in request:
            return {"wants": self.call(request["candles"], args)}

        received = request.get("history", []) + [request["bar"]]
        newest = self.bars[-1]["time"] if self.bars else float("-inf")
        self.bars = ([bar for bar in self.bars if bar["time"] < received[0]["time"]] + received)[-self.window:]
        candles = {name: [float(bar[name]) for bar in self.bars] for name in COLUMNS[1:]}
        signals = self.call({"time": [bar["time"] for bar in self.bars], **candles}, args)

        # A crossover signals only once, perhaps on a candle that got no request or a late response.
        # An exit still applies afterwards. An entry does not: its price is gone.
        for bar, each in zip(self.bars, signals):
            if bar["time"] > newest and _want(each) != "keep":
                self.target = _want(each)
        last = signals[-1]
        if _want(last) == "keep" and self.target == "flat" and request.get("position"):
            last = "flat"

        response = dict(last) if isinstance(last, dict) else {"want": last}
        response.update(tick=request["tick"], window=self.window)
        if self.takes_args:
            response["args"] = args
        if request.get("offer") == "packed":
            response["packed"] = True
        return response

    def call(self, candles, args):
        count = len(candles["close"])
        result = self.wants(candles, *map(_parse, args if self.takes_args else ()))
        if isinstance(result, (str, dict)) or not hasattr(result, "__iter__"):
            raise TypeError(f"the strategy must return one signal for each candle, got only {result!r:.80}")
        signals = result.tolist() if hasattr(result, "tolist") else list(result)
        if len(signals) != count:
            raise ValueError(f"the strategy must return {count} signals, one for each candle, got {len(signals)}")
        if set(map(type, signals)) == {str} and set(signals) <= set(WANTS):
            return signals  # the usual case, several times faster than the loop
        for i, each in enumerate(signals):
            want = each
            if isinstance(each, dict):
                want = each.get("want")
                signals[i] = {key: _plain(value) for key, value in each.items()}
            if not isinstance(want, str) or want not in WANTS:
                raise ValueError(f'signal {i} of {count} must be "long", "flat" or "keep", got {each!r:.80}{_hint(want)}')
        return signals


def _want(each):
    return each.get("want") if isinstance(each, dict) else each


def _plain(value):
    """JSON has no NaN and no numbers of numpy. taud accepts a number as text, and validates it."""
    if value is None or isinstance(value, (int, float)) and math.isfinite(value):
        return value
    return str(value)


def _hint(want):
    """Returns advice on the usual mistakes."""
    if str(want) in ("True", "False"):
        return '; convert a condition, as with numpy.where(condition, "long", "flat")'
    if str(want) in ("None", "nan", "<NA>"):
        return '; return "keep" during the warm-up, as with fillna("keep")'
    return ""


def _parse(arg):
    for number in (int, float):
        try:
            return number(arg)
        except ValueError:
            pass
    return arg


def _print_exception():
    """Prints the current exception's traceback without the frames of this module."""
    kind, error, frame = sys.exc_info()
    while frame and frame.tb_frame.f_globals is globals():
        frame = frame.tb_next
    traceback.print_exception(kind, error, frame)


def _read(line):
    """Returns the request that a line of standard input begins. Packed columns follow their line."""
    request = json.loads(line)
    if "packed" in request:
        request["candles"] = {
            name: memoryview(sys.stdin.buffer.read(8 * request["packed"])).cast("q" if name == "time" else "d").tolist()
            for name in COLUMNS
        }
    return request


def _pipe(strategy):
    """Responds to one request per line. After an exception it exits, and taud decides on a restart."""
    print(flush=True)  # ends a line that the script has begun
    responses = open(os.dup(1), "w", closefd=False)
    os.dup2(2, 1)  # from here on, whatever Python or a C library prints goes to the log
    for line in sys.stdin.buffer:
        try:
            response = json.dumps(strategy.respond(_read(line)))
        except Exception:
            _print_exception()
            sys.exit(1)
        responses.write(response + "\n")
        responses.flush()


def _serve(strategy, host, port):
    """Responds to one request per POST. An exception fails only its request."""
    import threading  # imported here, because a backtest would pay for them at each start
    from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

    lock = threading.Lock()

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True  # otherwise a response waits 40 ms between its header and its body

        def do_POST(self):
            # A browser adds Origin to every POST, so a web page cannot feed the strategy false candles.
            if "Origin" in self.headers:
                return self.send_error(403, "requests from web pages are refused")
            if self.headers.get_content_type() != "application/json":
                return self.send_error(415, "expected application/json")
            try:
                length = int(self.headers["Content-Length"])
                if not 0 <= length <= MAX_REQUEST_BYTES:
                    return self.send_error(413)
                request = json.loads(self.rfile.read(length))
                int(request["tick"])
                for bar in request.get("history", []) + [request["bar"]]:
                    sum(bar[name] for name in COLUMNS)  # a bad bar must not get into the window
            except (ValueError, TypeError, KeyError, OverflowError, RecursionError):
                return self.send_error(400, "expected a request with a tick and a bar")
            try:
                with lock:
                    response = json.dumps(strategy.respond(request)).encode()
            except Exception:
                _print_exception()
                return self.send_error(500, "the strategy raised an exception")
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(response)))
            self.end_headers()
            self.wfile.write(response)

        def log_message(self, *_):
            pass

    sys.stdout = sys.stderr  # which is not buffered, so that a print reaches the log at once
    # As the first process of a container, Python ignores SIGTERM unless it has a handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    # taud keeps its connection open. Threads let other clients connect too, such as curl.
    ThreadingHTTPServer((host, port), Handler).serve_forever()
