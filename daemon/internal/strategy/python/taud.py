"""Runs one function as a taud strategy: candles in, a signal for each candle out.

    import taud

    def wants(candles):
        return ["long" if c > o else "flat" for o, c in zip(candles["open"], candles["close"])]

    taud.run(wants, window=200)

taud provides this module to the programs that it starts. A service needs a copy next to its script.
It uses only the standard library. docs/reference/protocol.md describes the protocol that it speaks.
"""
import bisect
import contextlib
import gc
import inspect
import itertools
import json
import math
import os
import re
import signal
import sys
import traceback
import warnings

COLUMNS = ("time", "open", "high", "low", "close", "volume")
WANTS = ("long", "flat", "keep")
ENTRY_KEYS = ("size", "amount", "below", "valid", "entry_only")
MAX_REQUEST_BYTES = 16 << 20
MAX_RESPONSE_BYTES = 64 << 10
MAX_LINES = 8
MAX_NAME = 24

_lines = []  # of the last call of wants
_warned = set()


def run(wants, window=200, review=None):
    """Responds to taud's requests with wants: over HTTP if PORT is set, else on standard input.

    wants gets a dict of lists, oldest first: time (the open time, in Unix milliseconds), open, high,
    low, close and volume (floats). pandas.DataFrame accepts it as it is. Further parameters of wants
    get the script's arguments, as numbers where they are numbers.

    It returns a list, array or Series with one signal for each candle: "long", "flat" or "keep", or
    a dict such as {"want": "long", "size": 0.5, "stop": 95, "target": 110, "why": "breakout"}.
    {"want": "keep", "hold": 0.5} sells all but half of what was bought, however often it is repeated.

    A signal may depend only on its own candle and the window - 1 candles before it. Live, wants gets
    the last window candles, and its last signal counts. A backtest passes all candles at once.

    review(candles, i, signal, position) is called for row i of the candles that wants got, if a
    position is held or the signal is long. signal is a dict. position is None, or a dict of quantity,
    entry, ticks, profit, opened, why, stop, hold, high and low. review returns a signal to use
    instead, or None for no change. It must read no row after i.
    """
    if not isinstance(window, int) or window < 1:
        raise ValueError(f"window must be a number of candles, at least 1, got {window!r}")
    if review is not None and not callable(review):
        raise TypeError(f"review must be a function, got {review!r}")
    strategy = _Strategy(wants, window, review)
    if "PORT" in os.environ:
        _serve(strategy, os.environ.get("HOST", "127.0.0.1"), int(os.environ["PORT"]))
    else:
        _pipe(strategy)


def plot(name, values, pane="", times=None):
    """Draws a line on the dashboard and in a backtest's report. Call it in wants, for up to 8 lines.

    values is a list, array or Series with a number for each candle, or for each of the open times in
    times. None and NaN leave a gap. The line lies over the prices, unless pane names a chart below them.
    A line that can't be drawn is left out with a warning, and never affects a signal.
    """
    if len(_lines) < MAX_LINES:
        _lines.append((name, values, pane, times))
    else:
        _warn(f"taud.plot: only the first {MAX_LINES} lines are drawn")


def _plotted(candle_times, wanted):
    """Returns the lines with their values at the wanted times."""
    lines = []
    for number, (name, values, pane, times) in enumerate(_lines if wanted else (), start=1):
        try:
            times = candle_times if times is None else times
            if len(values) != len(times) or not str(name).strip():
                raise ValueError
            values = values.tolist() if hasattr(values, "tolist") else values
            rows = (bisect.bisect_right(times, time) - 1 for time in wanted)
            lines.append({"name": str(name)[:MAX_NAME], "pane": str(pane or "")[:MAX_NAME], "values": [
                _drawable(values[row]) if times[row] == time else None for row, time in zip(rows, wanted)]})
        except (Exception, SystemExit):
            _warn(f"taud.plot: line {number} is left out: expected a name, and a list with a number for each candle")
    return lines


def _drawable(value):
    try:
        value = float(f"{float(value):.7g}")
    except (TypeError, ValueError, OverflowError):
        return None
    return value if math.isfinite(value) else None


def _warn(text):
    if text not in _warned:
        _warned.add(text)
        print(text, file=sys.stderr)


class Candles(dict):
    """The six columns. series has the Candles of each of the manifest's strategy.series, by name.

    interval is the length of a candle in milliseconds, or None if the manifest has no series.
    """

    def __init__(self, columns=(), interval=None, series=()):
        super().__init__(columns)
        self.interval = interval
        self.series = _Series(series)

    def align(self, name, values):
        """Takes a value for each candle of a series, and returns a list with one for each of these.

        Each gets the value of the last candle that had closed by its own close, or NaN if none had.
        """
        series = self.series[name]
        times, values = series["time"], [math.nan, *values]
        if len(values) - 1 != len(times):
            raise ValueError(f"align needs {len(times)} values, one for each candle of {name}, got {len(values) - 1}")
        lag = series.interval - self.interval
        return [values[bisect.bisect_right(times, time - lag)] for time in self["time"]]


class _Series(dict):
    def __missing__(self, name):
        raise KeyError(f"spec.strategy.series has no {name!r}, only {sorted(self)}")


def _floats(columns):
    return {name: list(map(int if name == "time" else float, columns[name])) for name in COLUMNS}


def _series(request):
    return {
        each["name"]: Candles(each["candles"] if "packed" in each else _floats(each["candles"]), each["interval"])
        for each in request.get("series", ())
    }


class _Strategy:
    """Turns requests into calls of the user's functions."""

    def __init__(self, wants, window, review=None):
        self.wants, self.window, self.review = wants, window, review
        self.takes_args = len(inspect.signature(wants).parameters) > 1  # else it may read sys.argv
        self.bars = []  # the last window bars
        self.candles = self.signals = None  # of the last call of wants
        self.time = self.high = self.low = None  # columns that the user's functions can't change
        self.newest = -math.inf  # the time of the last candle that was decided
        self.exiting = False  # up to that candle, the last signal other than keep was flat
        self.overruled = None  # what exiting becomes after that candle, if it was reviewed
        self.range = None  # of the position: when it was opened, the last candle seen, high and low

    def respond(self, request):
        response = self.signal(request)
        if isinstance(response.get("why"), str):  # taud keeps less, and a long one must not void the response
            response["why"] = response["why"][:1000]
        if _lines:
            response["plot"] = _plotted(self.time, request.get("plot"))
            if "tick" in response and len(json.dumps(response)) > MAX_RESPONSE_BYTES:
                del response["plot"]
                _warn("taud.plot: the lines are left out of a response, because it would exceed 64 KiB; draw fewer")
        return response

    def signal(self, request):
        args = request.get("args", sys.argv[1:])
        if "candles" in request:
            self.compute(request["candles"], request, args)
            if "packed" not in request:
                return {"wants": self.signals}
            response = _runs(self.signals)
            return dict(response, kept=True) if request.get("keep") else response

        received = request.get("history", []) + [request["bar"]]
        self.bars = ([bar for bar in self.bars if bar["time"] < received[0]["time"]] + received)[-self.window:]
        columns = {name: [float(bar[name]) for bar in self.bars] for name in COLUMNS[1:]}
        self.compute({"time": [bar["time"] for bar in self.bars], **columns}, request, args)

        if request.get("offer") == "packed":  # a backtest's trial request must leave no state
            response = dict(_as_dict(self.signals[-1]), packed=True, review=bool(self.review))
        else:
            last, failed = self.decide(len(self.bars) - 1, request)
            response = {**failed, **_as_dict(last)}
        response.update(tick=request["tick"], window=self.window)
        if self.takes_args:
            response["args"] = args
        return response

    def compute(self, columns, request, args):
        if self.review or "bar" in request or "plot" in request:  # a search needs no copy of the times
            self.time = columns["time"][:]
        if self.review:
            self.high, self.low = columns["high"][:], columns["low"][:]
        self.candles = Candles(columns, request.get("interval"), _series(request))
        _lines.clear()
        self.signals = self.call(self.candles, args)

    def decide(self, i, request):
        """Returns the signal for row i, and a dict that has the error if its review failed."""
        position = request.get("position")
        own = self.with_missed_hold(i, position, request.get("missed", 0)) if position else self.signals[i]
        self.advance(i)
        # A crossover signals only once, perhaps on a candle that got no request or a late response.
        # An exit still applies afterwards. An entry does not: its price is gone.
        if (position or request.get("waiting")) and self.exiting and _want(own) == "keep":
            own = "flat"
        if not self.review or not (position or _want(own) == "long"):
            return own, {}
        try:
            result = self.review(self.candles, i, _as_dict(own), position and self.describe(i, position))
            if result is None:
                return own, {}
            result = _respelled(result)
            want = _want(result)
            if not isinstance(want, str) or want not in WANTS:
                raise ValueError(f'review must return None, "long", "flat" or "keep", got {result!r:.80}')
            result = {str(key): _plain(value) for key, value in _as_dict(result).items()}
        except (Exception, SystemExit) as error:
            _print_exception()
            # An exit and a stop still count. taud voids a long.
            return _without_entry(own) if position else own, {"failed": f"{error!r:.200}"}
        self.overruled = want == "flat"
        return result if _want(own) == "long" else _without_entry(result), {}

    def with_missed_hold(self, i, position, missed):
        """Returns the signal for row i, with the lowest hold of the position's candles that got no request."""
        own = self.signals[i]
        first = max(self.first_row(i, position), i - missed, 0)
        if first >= i or _want(own) == "flat":
            return own
        shares = [_as_dict(each).get("hold") for each in self.signals[first:i + 1] if _want(each) == "keep"]
        shares = [each for each in shares if isinstance(each, float) and 0 < each < float(position.get("hold", 1))]
        return dict(_as_dict(_without_entry(own)), hold=min(shares)) if shares else own

    def first_row(self, i, position):
        """Returns the row of the candle in which the position was opened. Row i is the current one."""
        opened = position.get("opened")
        return i + 1 - position["ticks"] if opened is None else bisect.bisect_left(self.time, opened)

    def advance(self, i):
        """Follows the signals up to row i. The same candle again, as in a probe, changes nothing."""
        if self.time[i] != self.newest and self.overruled is not None:
            self.exiting, self.overruled = self.overruled, None
        for row in range(i, -1, -1):
            if self.time[row] <= self.newest:
                break
            want = _want(self.signals[row])
            if want != "keep":
                self.exiting = want == "flat"
                break
        self.newest = self.time[i]

    def describe(self, i, position):
        """Returns the position with the keys that a request may omit, and its range up to row i."""
        opened, entry = position.get("opened"), float(position["entry"])
        seen, high, low = -math.inf, entry, entry
        if opened is not None and self.range and self.range[0] == opened and self.range[1] <= self.time[i]:
            _, seen, high, low = self.range  # the position may be older than the window
        # After a start, taud sends the range of the candles that may be older than the history.
        high, low = max(high, float(position.get("high", high))), min(low, float(position.get("low", low)))
        for row in range(max(self.first_row(i, position), bisect.bisect_right(self.time, seen)), i + 1):
            high, low = max(high, self.high[row]), min(low, self.low[row])
        self.range = opened, self.time[i], high, low
        defaults = {"opened": None, "why": "", "stop": None, "hold": 1}
        return {**defaults, **position, "entry": entry, "high": high, "low": low}

    def call(self, candles, args):
        count = len(candles["close"])
        result = self.wants(candles, *map(_parse, args if self.takes_args else ()))
        if isinstance(result, (str, dict)) or not hasattr(result, "__iter__"):
            raise TypeError(f"the strategy must return one signal for each candle, got only {result!r:.80}")
        signals = result.tolist() if hasattr(result, "tolist") else result
        if signals is result and (self.review or type(result) is not list):  # a review could change the list
            signals = list(result)
        if len(signals) != count:
            raise ValueError(f"the strategy must return {count} signals, one for each candle, got {len(signals)}")
        with contextlib.suppress(TypeError):  # a set can't hold a dict
            if set(signals) <= set(WANTS):
                return signals  # the usual case, several times faster than the loop
        signals = signals[:]
        for i, each in enumerate(signals):
            want = _want(each)
            if not isinstance(want, str) or want not in WANTS:
                signals[i] = each = _respelled(each)
                want = _want(each)
            if isinstance(each, dict):
                for value in each.values():  # most signals need no copy, which would take four times as long
                    if self.review or not (type(value) is str or type(value) is float and math.isfinite(value)):
                        signals[i] = {key: _plain(value) for key, value in each.items()}
                        break
            if not isinstance(want, str) or want not in WANTS:
                raise ValueError(f'signal {i} of {count} must be "long", "flat" or "keep", got {each!r:.80}{_hint(want)}')
        return signals


def _runs(signals):
    """Returns a response with the signals without their repeats, and how often each occurs in a row."""
    try:  # each of WANTS has four letters, and an initial of its own
        runs = re.findall("l+|f+|k+", "".join(signals)[::4])
    except TypeError:  # a signal is a dict
        runs = [(each, len(list(equal))) for each, equal in itertools.groupby(signals)]
        return {"wants": [each for each, _ in runs], "repeat": [count for _, count in runs]}
    words = {want[0]: want for want in WANTS}
    return {"wants": [words[run[0]] for run in runs], "repeat": list(map(len, runs))}


def _want(each):
    return each.get("want") if isinstance(each, dict) else each


def _respelled(each):
    """Returns a signal whose want is spelled as in WANTS, or the signal as it is if that leaves a doubt."""
    word = str(_want(each)).strip().lower()
    if word == "sell" and set(_as_dict(each)) <= {"want", "why"}:  # another key may ask for a part
        word = "flat"
    if word not in WANTS:
        return each
    return dict(each, want=word) if isinstance(each, dict) else word


def _as_dict(each):
    return dict(each) if isinstance(each, dict) else {"want": each}


def _without_entry(each):
    """Turns a long into a keep with the same levels."""
    if _want(each) != "long":
        return each
    kept = {key: value for key, value in _as_dict(each).items() if key not in ENTRY_KEYS}
    return dict(kept, want="keep")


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
    request = json.loads(line.decode())
    if "packed" in request:
        for part in [request, *request.get("series", ())]:
            part["candles"] = _columns(part)
    return request


_kept = {}  # the columns of a search, which taud sends only once


def _columns(part):
    """Returns the packed or kept columns in new lists, which the strategy may change."""
    count = part["packed"]
    if "from" not in part:
        columns = {name: memoryview(sys.stdin.buffer.read(8 * count)).cast("q" if name == "time" else "d").tolist()
                   for name in COLUMNS}
        if not part.get("keep"):
            return columns
        _kept.update(columns)
        gc.freeze()  # or each full collection would read all columns
        bytes(16 << 20)  # once glibc has freed such a block, it reuses the memory of long lists without page faults
    first = part.get("from", 0)
    return {name: values[first:first + count] for name, values in _kept.items()}


def _fork():
    """Saves the state of the whole process: a copy goes on, and this one waits until that has ended.

    Returns True in the copy. Neither has unread input, because taud waits for each response.
    """
    gc.freeze()  # a collection in the copy would touch, and so copy, all memory
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)  # about the idle threads of numpy
        copy = os.fork()
    if copy == 0:
        return True
    gc.unfreeze()
    status = os.waitpid(copy, 0)[1]
    if os.WIFSIGNALED(status):
        print(f"killed by signal {os.WTERMSIG(status)} after a fork; try --candle-by-candle", file=sys.stderr)
    if status:
        os._exit(1)
    return False


def _pipe(strategy):
    """Responds to one request per line. After an exception it exits, and taud decides on a restart."""
    print(flush=True)  # ends a line that the script has begun
    responses = open(os.dup(1), "w", closefd=False)
    os.dup2(2, 1)  # from here on, whatever Python or a C library prints goes to the log
    saved = []  # not empty in a copy, which exits without the cleanup that belongs to the original
    for line in sys.stdin.buffer:
        try:
            request = _read(line)
            if "review" in request:
                reviewed, failed = strategy.decide(request["review"], request)
                response = {"wants": [reviewed], **failed}
            elif request.get("state") == "save":
                if _fork():
                    saved.append((vars(strategy).copy(), _lines[:]))  # freeing them would copy their memory
                response = {"wants": []}  # the copy responds to save, and the original to restore
            elif request.get("state") == "restore":
                break
            else:
                response = strategy.respond(request)
            response = json.dumps(response)
        except Exception:
            _print_exception()
            (os._exit if saved else sys.exit)(1)
        responses.write(response + "\n")
        responses.flush()
    if saved:
        os._exit(0)


def _serve(strategy, host, port):
    """Responds to one request per POST. An exception fails only its request."""
    import socket  # imported here, because a backtest would pay for them at each start
    import threading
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
                _series(request)
                for bar in request.get("history", []) + [request["bar"]]:
                    sum(bar[name] for name in COLUMNS)  # a bad bar must not get into the window
            except (ValueError, TypeError, KeyError, OverflowError, RecursionError):
                return self.send_error(400, "expected a request with a tick and a bar")
            status = 200
            try:
                with lock:
                    response = json.dumps(strategy.respond(request)).encode()
            except Exception as error:
                _print_exception()
                status = 500
                response = json.dumps({"failed": f"{error!r:.200}"}).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(response)))
            self.end_headers()
            self.wfile.write(response)

        def log_message(self, *_):
            pass

    class Server(ThreadingHTTPServer):
        address_family = socket.AF_INET6 if ":" in host else socket.AF_INET

    sys.stdout = sys.stderr  # which is not buffered, so that a print reaches the log at once
    # As the first process of a container, Python ignores SIGTERM unless it has a handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    # taud keeps its connection open. Threads let other clients connect too, such as curl.
    Server((host, port), Handler).serve_forever()
