apiVersion: v1
items:
- apiVersion: v1
  data:
    stubborn.py: |
      """A bad strategy: it wants a position at any price, and never sells."""
      import taud

      taud.run(lambda candles: ["long"] * len(candles["close"]), window=1)
    taud.py: |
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
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-09T20:49:43Z"
    name: stubborn
    namespace: release-0-8-0
    resourceVersion: "220"
    uid: 0c36ce65-ef1e-408b-9d8d-c48b8c906a8f
- apiVersion: taudaemon.io/v1alpha1
  kind: RiskPolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"taudaemon.io/v1alpha1","kind":"RiskPolicy","metadata":{"annotations":{},"name":"default","namespace":"release-0-8-0"},"spec":{"allocations":[{"capital":"3000","market":"ETH/USD","name":"simulated-eth","secretRef":{"name":"simulated"}}],"budget":"5000","limits":{"stopLossBps":500}}}
    creationTimestamp: "2027-01-09T20:49:47Z"
    generation: 1
    name: default
    namespace: release-0-8-0
    resourceVersion: "354"
    uid: 25e298a1-6cf9-42ba-8d7d-52fecfa19fc1
  spec:
    allocations:
    - capital: "3000"
      market: ETH/USD
      name: simulated-eth
      secretRef:
        name: simulated
    budget: "5000"
    limits:
      stopLossBps: 500
  status:
    agents:
    - books:
        ledger: live-ETH-USD
        text: '{"ms":1799527815511,"market":"kraken https://exchange ETHUSD","secret":"simulated","position":{"qty":"2","cost":"201.6","entry":"100","entry_tick":1,"reserve":{"amount":"13.086065818","stop_bps":300,"emergency_bps":200}},"precision":{"step":"0.00000001"},"trade_pnl":"0","realized_pnl":"0","burned":"0","cash":"2798.4","capital":"3000","peak":"3000","day_start":{"day":20827,"equity":"3000","last":"3000"},"quarantine":{"on":false},"open":{"side":"sell","qty":"2","limit":"95.06","ref":"97","trigger":"97","best":"110","expires":1799527820508,"tag":"98dc1f24","why":"StopLoss","seq":4,"id":"7a0dae0e3ab5511ba843f07d98dc1f24","tick":1,"stop":{"state":"Working"}},"fallback":{"seq":5,"id":"7a0daecb797e7ba43f75625b98dc1f24","qty":"2","limit":"98","ref":"100","best":"110"},"tick":1,"last_price":"100","specs":{"digest":"960fe3539f2a5dbb","kernel":"110111101000011111","words":[null,null,[0,0,0,0,0,0,0],[1,1,0,1],[0,0,0,0,0,0,0,0,0,0,0],[0,0,0,0,0,0,0,0,0,0],null,null,[1,0,1,1,1,0,1,0,0]]}}'
      exposure: "200"
      losses:
        left: "76.999"
        lostInDay: "0"
        lostInTotal: "0"
        maxLossPerDay: "90"
        maxTotalLoss: "450"
        reserved: "13.001"
      market: ETH/USD
      name: simulated-eth
      pnl: "-1.6"
      pnlToday: "-1.6"
      reportTime: "2027-01-09T20:50:15Z"
      state: Running
    allocated: "3000"
    conditions:
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: the kill switch is set to Off; every agent that this policy covers
        has confirmed that it follows the policy
      observedGeneration: 1
      reason: Enforced
      status: "True"
      type: Enforced
    exposure: "200"
    losses:
      left: "76.999"
      lostInDay: "0"
      lostInTotal: "0"
      maxLossPerDay: "90"
      maxTotalLoss: "450"
      reserved: "13.001"
    observedGeneration: 1
    pnl: "-1.6"
    pnlToday: "-1.6"
- apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"taudaemon.io/v1alpha1","kind":"TauDaemon","metadata":{"annotations":{},"name":"simulated-eth","namespace":"release-0-8-0"},"spec":{"economics":{"capital":"3000","feeBpsBuy":80,"feeBpsSell":80,"slippageBpsLimit":50,"tradeQuantity":"2"},"lease":{"duration":"20s"},"ledger":{"volume":{"size":"64Mi"}},"market":"ETH/USD","mode":"Live","oracle":{"maxAge":"10s","sources":[{"http":{"price":"$.price","time":"$.time","url":"https://exchange/coin/a"},"name":"a"},{"http":{"price":"$.price","time":"$.time","url":"https://exchange/coin/b"},"name":"b"},{"http":{"price":"$.price","time":"$.time","url":"https://exchange/coin/c"},"name":"c"}]},"risk":{"maxDrawdownBps":1500,"maxLossPerDay":"90","maxTotalLoss":"450","stopLossBps":300},"strategy":{"program":{"command":["python3","stubborn.py"],"configMapRef":{"name":"stubborn"},"image":"python:3.13-slim"}},"tick":{"deadline":"5s","interval":"1s"},"venue":{"kraken":{"secretRef":{"name":"simulated"},"url":"https://exchange"}}}}
    creationTimestamp: "2027-01-09T20:49:49Z"
    finalizers:
    - taudaemon.io/flatten
    generation: 1
    name: simulated-eth
    namespace: release-0-8-0
    resourceVersion: "350"
    uid: 778669ee-6438-41e1-bff8-66bf259c121d
  spec:
    economics:
      burnShareBps: 0
      capital: "3000"
      feeBpsBuy: 80
      feeBpsSell: 80
      gasUnitCost: "0"
      minProfit: "0"
      slippageBpsLimit: 50
      tradeQuantity: "2"
    engine:
      type: Embedded
    lease:
      duration: 20s
    ledger:
      volume:
        accessMode: ReadWriteOncePod
        onDelete: Retain
        size: 64Mi
    logLevel: info
    market: ETH/USD
    mode: Live
    onStop: Keep
    oracle:
      exchanges: []
      maxAge: 10s
      maxMoveBps: 0
      maxSkew: 0s
      sources:
      - http:
          price: $.price
          time: $.time
          url: https://exchange/coin/a
        name: a
      - http:
          price: $.price
          time: $.time
          url: https://exchange/coin/b
        name: b
      - http:
          price: $.price
          time: $.time
          url: https://exchange/coin/c
        name: c
      toleranceBps: 50
    quarantine:
      clearTicks: 10
      failHoldTicks: 2
      release: Auto
    risk:
      emergencySlippageBps: 200
      maxDrawdownBps: 1500
      maxLossPerDay: "90"
      maxTotalLoss: "450"
      stopCheckInterval: 10s
      stopLossBps: 300
    strategy:
      every: 1
      history: 0
      program:
        command:
        - python3
        - stubborn.py
        configMapRef:
          name: stubborn
        image: python:3.13-slim
      silentTicks: 0
    tick:
      deadline: 5s
      interval: 1s
    venue:
      kraken:
        secretRef:
          name: simulated
        url: https://exchange
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: a position is held; buying resumes after the sale (PositionOpen)
      observedGeneration: 1
      reason: PositionOpen
      status: "False"
      type: CanBuy
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: the daemon found no fault, and has fresh prices from a, b, c
      observedGeneration: 1
      reason: AsReported
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: the ledger has this agent's signature, and the records that the operator
        saw are unchanged
      observedGeneration: 1
      reason: Witnessed
      status: "True"
      type: LedgerConsistent
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: the exchange has a stop-loss order to sell 2 ETH if the price falls
        to 97 USD
      observedGeneration: 1
      reason: Working
      status: "True"
      type: Protected
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: the agent is running as its manifest specifies
      observedGeneration: 1
      reason: Ready
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T20:50:16Z"
      message: the pod runs the latest manifest (generation 1)
      observedGeneration: 1
      reason: UpToDate
      status: "True"
      type: UpToDate
    daemon:
      epoch: 1
      image: localhost/taud:dev
      node: simulated
      pod: simulated-eth-taud-0
      reportTime: "2027-01-09T20:50:15Z"
      version: v0.8.0+source
    environment: Live
    exchangeStop:
      orderID: 7a0dae0e3ab5511ba843f07d98dc1f24
      quantity: "2"
      state: Working
      trigger: "97"
    internal:
      apiKeyID: ec4bff2eda50c4029381a540f41888b4
      books:
        ledger: live-ETH-USD
        text: '{"ms":1799527815511,"market":"kraken https://exchange ETHUSD","secret":"simulated","position":{"qty":"2","cost":"201.6","entry":"100","entry_tick":1,"reserve":{"amount":"13.086065818","stop_bps":300,"emergency_bps":200}},"precision":{"step":"0.00000001"},"trade_pnl":"0","realized_pnl":"0","burned":"0","cash":"2798.4","capital":"3000","peak":"3000","day_start":{"day":20827,"equity":"3000","last":"3000"},"quarantine":{"on":false},"open":{"side":"sell","qty":"2","limit":"95.06","ref":"97","trigger":"97","best":"110","expires":1799527820508,"tag":"98dc1f24","why":"StopLoss","seq":4,"id":"7a0dae0e3ab5511ba843f07d98dc1f24","tick":1,"stop":{"state":"Working"}},"fallback":{"seq":5,"id":"7a0daecb797e7ba43f75625b98dc1f24","qty":"2","limit":"98","ref":"100","best":"110"},"tick":1,"last_price":"100","specs":{"digest":"960fe3539f2a5dbb","kernel":"110111101000011111","words":[null,null,[0,0,0,0,0,0,0],[1,1,0,1],[0,0,0,0,0,0,0,0,0,0,0],[0,0,0,0,0,0,0,0,0,0],null,null,[1,0,1,1,1,0,1,0,0]]}}'
      needs:
      - secrets/simulated
      recordedEvents:
        epoch: 1
        number: 1
    ledger:
      head: c02e71babee9ae3e0f70068b27def9f5579094e34525d855645a3a1c0e8fa3fb
      key: taudaemon.io/ledger/25ee5e8f6311db5e33ee8364230ae8695df79a8a12c087024d2dd388cb5b68e2+32a8a28e+AdPPHJASrOkojcayhjzoNKXsJ3qdnMduG3o+wHLvenn6
      origin: taudaemon.io/ledger/25ee5e8f6311db5e33ee8364230ae8695df79a8a12c087024d2dd388cb5b68e2
      root: 56c3540de07210e83d2c4b2b4671ed84b750785eafe51a124cdb7aaf0d8b63db
      shortHead: c02e71babee9
      signature: MqiijteXy+Og/1AC1315vvJtPRirBkoeziYKswjvlMArgg+tXcXhHEX2wZ2uzN7bLONOwIdtkNAcZMM5OLDtc9ViWgg=
      size: 6
    losses:
      left: "76.999"
      lostInDay: "0"
      lostInTotal: "0"
      maxLossPerDay: "90"
      maxTotalLoss: "450"
      reserved: "13.001"
    mode: Live
    observedGeneration: 1
    operator: taudaemon-system
    policy:
      generation: 1
      uid: 25e298a1-6cf9-42ba-8d7d-52fecfa19fc1
      verdict: Compliant
    position:
      burned: "0"
      cost: "201.6"
      entryTick: 1
      id: 98dc1f24
      markTime: "2027-01-09T20:50:15Z"
      pnl: "-1.6"
      pnlToday: "-1.6"
      quantity: "2"
      realizedPnL: "0"
      stopConfirmTime: "2027-01-09T20:50:15Z"
      stopPrice: "97"
      value: "200"
    specs:
      bundled: true
      digest: 960fe3539f2a5dbb
      ruleFileCount: 0
    state: Running
- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    annotations:
      taudaemon.io/applied-digest: 857206e8dd05119dbadf2a53eab3dc79dc643a3ba337e4d8882accec2f7c49bb
      taudaemon.io/approved-strategy: '{"spec":{"volumes":[{"name":"program","configMap":{"name":"simulated-eth-strategy-188fc8162c","defaultMode":365}},{"name":"tmp","emptyDir":{"medium":"Memory","sizeLimit":"64Mi"}}],"containers":[{"name":"strategy","image":"python:3.13-slim","command":["python3","stubborn.py"],"workingDir":"/strategy","ports":[{"name":"strategy","containerPort":8082,"protocol":"TCP"}],"env":[{"name":"HOST","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"status.podIP"}}},{"name":"PORT","value":"8082"}],"resources":{"limits":{"memory":"512Mi"},"requests":{"cpu":"20m","memory":"128Mi"}},"volumeMounts":[{"name":"tmp","mountPath":"/tmp"},{"name":"program","readOnly":true,"mountPath":"/strategy"}],"livenessProbe":{"tcpSocket":{"port":2},"initialDelaySeconds":2147483647},"readinessProbe":{"tcpSocket":{"port":8082},"failureThreshold":2147483647},"startupProbe":{"tcpSocket":{"port":8082},"periodSeconds":1,"failureThreshold":1800},"securityContext":{"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"allowPrivilegeEscalation":false}}],"terminationGracePeriodSeconds":5,"automountServiceAccountToken":false,"securityContext":{"runAsUser":65532,"runAsGroup":65532,"runAsNonRoot":true,"fsGroup":65532,"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"enableServiceLinks":false}}'
      taudaemon.io/approved-template: '{"metadata":{"labels":{"app.kubernetes.io/managed-by":"taudaemon-operator","app.kubernetes.io/name":"taudaemon","taudaemon.io/name":"simulated-eth"},"annotations":{"kubectl.kubernetes.io/default-container":"taud","taudaemon.io/ca":"simulated-eth-taud-ca","taudaemon.io/ledger":"live-ETH-USD","taudaemon.io/strategy-digest":"c35008e0fb9f71d6cc583684c40d93842f3f1d1ad20062fcc060ef2dbdb1e17a","taudaemon.io/strategy-files":"simulated-eth-strategy-188fc8162c","taudaemon.io/template-digest":"583f5f35d9ebc5e9f599324ceb4ac581a6bd5b6306e7868432b3c581d738bb7f"}},"spec":{"volumes":[{"name":"config","configMap":{"name":"simulated-eth-taud-373f628806","defaultMode":292}},{"name":"data","persistentVolumeClaim":{"claimName":"simulated-eth-taud"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}},{"configMap":{"name":"kube-root-ca.crt","items":[{"key":"ca.crt","path":"ca.crt"}]}},{"downwardAPI":{"items":[{"path":"namespace","fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}]}}],"defaultMode":288}},{"name":"secrets","projected":{"sources":[{"secret":{"name":"simulated","items":[{"key":"allowed-hosts","path":"simulated/allowed-hosts"},{"key":"api-key","path":"simulated/api-key"},{"key":"private-key","path":"simulated/private-key"}],"optional":false}},{"secret":{"name":"simulated","items":[{"key":"allowed-chain","path":"simulated/allowed-chain"},{"key":"allowed-router","path":"simulated/allowed-router"},{"key":"allowed-burn-address","path":"simulated/allowed-burn-address"},{"key":"allowed-markets","path":"simulated/allowed-markets"},{"key":"max-order","path":"simulated/max-order"},{"key":"max-daily-buys","path":"simulated/max-daily-buys"},{"key":"token-decimals","path":"simulated/token-decimals"}],"optional":true}}],"defaultMode":288}},{"name":"certificates","projected":{"sources":[{"configMap":{"name":"simulated-eth-taud-ca","items":[{"key":"operator-ca.pem","path":"operator-ca.pem"}]}}],"defaultMode":292}},{"name":"whole-venue-secret","projected":{"sources":[{"secret":{"name":"simulated","optional":true}},{"secret":{"name":"simulated","items":[{"key":"allowed-hosts","path":"allowed-hosts"},{"key":"api-key","path":"api-key"},{"key":"private-key","path":"private-key"}]}}],"defaultMode":288}}],"containers":[{"name":"taud","image":"localhost/taud:dev","command":["/taud"],"args":["run"],"ports":[{"name":"http","containerPort":8080,"protocol":"TCP"}],"env":[{"name":"POD_UID","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.uid"}}},{"name":"POD_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.name"}}},{"name":"POD_NAMESPACE","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}},{"name":"NODE_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"spec.nodeName"}}},{"name":"LEASE_NAME","value":"simulated-eth-taud"},{"name":"GOMEMLIMIT","value":"64MiB"},{"name":"TAUD_CA_DIR","value":"/etc/taud-ca"},{"name":"TAUD_CONFIG","value":"/etc/taud/agent.yaml"},{"name":"TAUD_ADMITTED","value":"true"},{"name":"TAUD_SPECS_DIR","value":"/etc/taud"},{"name":"TAUD_KERNEL","value":"/etc/taud/v35_long_hold.tau"},{"name":"TAUD_DATA_DIR","value":"/var/lib/taud"},{"name":"TAUD_LEDGER_DIR","value":"/var/lib/taud/ledger/live-ETH-USD"},{"name":"TAUD_SECRETS_DIR","value":"/secrets"},{"name":"TAUD_TOKEN_DIR","value":"/var/run/secrets/kubernetes.io/serviceaccount"},{"name":"TAUD_LISTEN","value":":8080"},{"name":"TAUD_STRATEGY_ADDRESS","value":"simulated-eth-strategy.release-0-8-0.svc:8082"},{"name":"TAUD_WHOLE_VENUE_SECRET","value":"/whole-venue-secret"},{"name":"TAUD_PROVEN","value":"721a1ac57529c17b2aa5ca548d4224a6f215b0795260bc716a2c955e538541fc"}],"resources":{"limits":{"memory":"128Mi"},"requests":{"cpu":"20m","memory":"64Mi"}},"volumeMounts":[{"name":"config","readOnly":true,"mountPath":"/etc/taud"},{"name":"data","mountPath":"/var/lib/taud"},{"name":"token","readOnly":true,"mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"},{"name":"secrets","readOnly":true,"mountPath":"/secrets"},{"name":"certificates","readOnly":true,"mountPath":"/etc/taud-ca"},{"name":"whole-venue-secret","readOnly":true,"mountPath":"/whole-venue-secret"}],"livenessProbe":{"httpGet":{"path":"/livez","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":10,"failureThreshold":6},"readinessProbe":{"httpGet":{"path":"/readyz","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":2,"failureThreshold":2},"startupProbe":{"httpGet":{"path":"/livez","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":1,"failureThreshold":120},"securityContext":{"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"allowPrivilegeEscalation":false}}],"terminationGracePeriodSeconds":50,"serviceAccountName":"simulated-eth-taud","automountServiceAccountToken":false,"securityContext":{"runAsUser":65532,"runAsGroup":65532,"runAsNonRoot":true,"fsGroup":65532,"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"enableServiceLinks":false,"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway","labelSelector":{"matchLabels":{"app.kubernetes.io/name":"taudaemon"}}}]}}'
      taudaemon.io/inputs: bcf2468f9f951c42 c256d66675da055d e2ea212e01e148f8 4915ba507b92bb7b
        2b9a13427732fe77 a310e47732588109 d783e979de7b8228 af63bd4c8601b7df fa4f6815c1f3cdb
        c735a31983dc6cdf 70ea697a81ee94c6
    creationTimestamp: "2027-01-09T20:49:49Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud
    namespace: release-0-8-0
    ownerReferences:
    - apiVersion: taudaemon.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: TauDaemon
      name: simulated-eth
      uid: 778669ee-6438-41e1-bff8-66bf259c121d
    resourceVersion: "345"
    uid: f32a5e2c-2e66-4985-b460-8fdfffd51144
  spec:
    persistentVolumeClaimRetentionPolicy:
      whenDeleted: Retain
      whenScaled: Retain
    podManagementPolicy: Parallel
    replicas: 1
    revisionHistoryLimit: 2
    selector:
      matchLabels:
        taudaemon.io/name: simulated-eth
    serviceName: simulated-eth-taud
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: taud
          taudaemon.io/ca: simulated-eth-taud-ca
          taudaemon.io/ledger: live-ETH-USD
          taudaemon.io/strategy-digest: c35008e0fb9f71d6cc583684c40d93842f3f1d1ad20062fcc060ef2dbdb1e17a
          taudaemon.io/strategy-files: simulated-eth-strategy-188fc8162c
          taudaemon.io/template-digest: 583f5f35d9ebc5e9f599324ceb4ac581a6bd5b6306e7868432b3c581d738bb7f
        labels:
          app.kubernetes.io/managed-by: taudaemon-operator
          app.kubernetes.io/name: taudaemon
          taudaemon.io/name: simulated-eth
      spec:
        automountServiceAccountToken: false
        containers:
        - args:
          - run
          command:
          - /taud
          env:
          - name: POD_UID
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.uid
          - name: POD_NAME
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: POD_NAMESPACE
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
          - name: NODE_NAME
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: spec.nodeName
          - name: LEASE_NAME
            value: simulated-eth-taud
          - name: GOMEMLIMIT
            value: 64MiB
          - name: TAUD_CA_DIR
            value: /etc/taud-ca
          - name: TAUD_CONFIG
            value: /etc/taud/agent.yaml
          - name: TAUD_ADMITTED
            value: "true"
          - name: TAUD_SPECS_DIR
            value: /etc/taud
          - name: TAUD_KERNEL
            value: /etc/taud/v35_long_hold.tau
          - name: TAUD_DATA_DIR
            value: /var/lib/taud
          - name: TAUD_LEDGER_DIR
            value: /var/lib/taud/ledger/live-ETH-USD
          - name: TAUD_SECRETS_DIR
            value: /secrets
          - name: TAUD_TOKEN_DIR
            value: /var/run/secrets/kubernetes.io/serviceaccount
          - name: TAUD_LISTEN
            value: :8080
          - name: TAUD_STRATEGY_ADDRESS
            value: simulated-eth-strategy.release-0-8-0.svc:8082
          - name: TAUD_WHOLE_VENUE_SECRET
            value: /whole-venue-secret
          - name: TAUD_PROVEN
            value: 721a1ac57529c17b2aa5ca548d4224a6f215b0795260bc716a2c955e538541fc
          image: localhost/taud:dev
          imagePullPolicy: IfNotPresent
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /livez
              port: http
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 2
          name: taud
          ports:
          - containerPort: 8080
            name: http
            protocol: TCP
          readinessProbe:
            failureThreshold: 2
            httpGet:
              path: /readyz
              port: http
              scheme: HTTP
            periodSeconds: 2
            successThreshold: 1
            timeoutSeconds: 2
          resources:
            limits:
              memory: 128Mi
            requests:
              cpu: 20m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            failureThreshold: 120
            httpGet:
              path: /livez
              port: http
              scheme: HTTP
            periodSeconds: 1
            successThreshold: 1
            timeoutSeconds: 2
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
          - mountPath: /etc/taud
            name: config
            readOnly: true
          - mountPath: /var/lib/taud
            name: data
          - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
            name: token
            readOnly: true
          - mountPath: /secrets
            name: secrets
            readOnly: true
          - mountPath: /etc/taud-ca
            name: certificates
            readOnly: true
          - mountPath: /whole-venue-secret
            name: whole-venue-secret
            readOnly: true
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext:
          fsGroup: 65532
          fsGroupChangePolicy: OnRootMismatch
          runAsGroup: 65532
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile:
            type: RuntimeDefault
        serviceAccount: simulated-eth-taud
        serviceAccountName: simulated-eth-taud
        terminationGracePeriodSeconds: 50
        topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: taudaemon
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
        volumes:
        - configMap:
            defaultMode: 292
            name: simulated-eth-taud-373f628806
          name: config
        - name: data
          persistentVolumeClaim:
            claimName: simulated-eth-taud
        - name: token
          projected:
            defaultMode: 288
            sources:
            - serviceAccountToken:
                expirationSeconds: 3600
                path: token
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: kube-root-ca.crt
            - downwardAPI:
                items:
                - fieldRef:
                    apiVersion: v1
                    fieldPath: metadata.namespace
                  path: namespace
        - name: secrets
          projected:
            defaultMode: 288
            sources:
            - secret:
                items:
                - key: allowed-hosts
                  path: simulated/allowed-hosts
                - key: api-key
                  path: simulated/api-key
                - key: private-key
                  path: simulated/private-key
                name: simulated
                optional: false
            - secret:
                items:
                - key: allowed-chain
                  path: simulated/allowed-chain
                - key: allowed-router
                  path: simulated/allowed-router
                - key: allowed-burn-address
                  path: simulated/allowed-burn-address
                - key: allowed-markets
                  path: simulated/allowed-markets
                - key: max-order
                  path: simulated/max-order
                - key: max-daily-buys
                  path: simulated/max-daily-buys
                - key: token-decimals
                  path: simulated/token-decimals
                name: simulated
                optional: true
        - name: certificates
          projected:
            defaultMode: 292
            sources:
            - configMap:
                items:
                - key: operator-ca.pem
                  path: operator-ca.pem
                name: simulated-eth-taud-ca
        - name: whole-venue-secret
          projected:
            defaultMode: 288
            sources:
            - secret:
                name: simulated
                optional: true
            - secret:
                items:
                - key: allowed-hosts
                  path: allowed-hosts
                - key: api-key
                  path: api-key
                - key: private-key
                  path: private-key
                name: simulated
    updateStrategy:
      type: OnDelete
  status:
    availableReplicas: 1
    observedGeneration: 1
    readyReplicas: 1
    replicas: 1
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      taudaemon.io/applied-digest: 7e32cc067d5597af7873fafeea4adcc948244d096a199fe70fa8aefafce5e960
      taudaemon.io/held-live-ledger: "true"
      taudaemon.io/ledger-account: 019dc21e0f2726ca7b24f63366fb95dd
      taudaemon.io/ledger-anchors: '{"live-ETH-USD":{"origin":"taudaemon.io/ledger/25ee5e8f6311db5e33ee8364230ae8695df79a8a12c087024d2dd388cb5b68e2","size":6,"head":"c02e71babee9ae3e0f70068b27def9f5579094e34525d855645a3a1c0e8fa3fb","root":"56c3540de07210e83d2c4b2b4671ed84b750785eafe51a124cdb7aaf0d8b63db","key":"taudaemon.io/ledger/25ee5e8f6311db5e33ee8364230ae8695df79a8a12c087024d2dd388cb5b68e2+32a8a28e+AdPPHJASrOkojcayhjzoNKXsJ3qdnMduG3o+wHLvenn6","signature":"MqiijteXy+Og/1AC1315vvJtPRirBkoeziYKswjvlMArgg+tXcXhHEX2wZ2uzN7bLONOwIdtkNAcZMM5OLDtc9ViWgg=","time":"2027-01-09T20:50:16Z"}}'
    creationTimestamp: "2027-01-09T20:49:49Z"
    finalizers:
    - kubernetes.io/pvc-protection
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud
    namespace: release-0-8-0
    resourceVersion: "348"
    uid: 250bd0d3-e42d-433b-96a6-09e21a00f1d0
  spec:
    accessModes:
    - ReadWriteOncePod
    resources:
      requests:
        storage: 64Mi
    volumeMode: Filesystem
  status:
    accessModes:
    - ReadWriteOncePod
    capacity:
      storage: 64Mi
    phase: Bound
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: taud
      taudaemon.io/ca: simulated-eth-taud-ca
      taudaemon.io/ledger: live-ETH-USD
      taudaemon.io/strategy-digest: c35008e0fb9f71d6cc583684c40d93842f3f1d1ad20062fcc060ef2dbdb1e17a
      taudaemon.io/strategy-files: simulated-eth-strategy-188fc8162c
      taudaemon.io/template-digest: 583f5f35d9ebc5e9f599324ceb4ac581a6bd5b6306e7868432b3c581d738bb7f
    creationTimestamp: "2027-01-09T20:49:49Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      statefulset.kubernetes.io/pod-name: simulated-eth-taud-0
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud-0
    namespace: release-0-8-0
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: simulated-eth-taud
      uid: f32a5e2c-2e66-4985-b460-8fdfffd51144
    resourceVersion: "343"
    uid: 941545b4-cf19-46c6-b96a-9f60473f7dc1
  spec:
    automountServiceAccountToken: false
    containers:
    - args:
      - run
      command:
      - /taud
      env:
      - name: POD_UID
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.uid
      - name: POD_NAME
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.name
      - name: POD_NAMESPACE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.namespace
      - name: NODE_NAME
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      - name: LEASE_NAME
        value: simulated-eth-taud
      - name: GOMEMLIMIT
        value: 64MiB
      - name: TAUD_CA_DIR
        value: /etc/taud-ca
      - name: TAUD_CONFIG
        value: /etc/taud/agent.yaml
      - name: TAUD_ADMITTED
        value: "true"
      - name: TAUD_SPECS_DIR
        value: /etc/taud
      - name: TAUD_KERNEL
        value: /etc/taud/v35_long_hold.tau
      - name: TAUD_DATA_DIR
        value: /var/lib/taud
      - name: TAUD_LEDGER_DIR
        value: /var/lib/taud/ledger/live-ETH-USD
      - name: TAUD_SECRETS_DIR
        value: /secrets
      - name: TAUD_TOKEN_DIR
        value: /var/run/secrets/kubernetes.io/serviceaccount
      - name: TAUD_LISTEN
        value: :8080
      - name: TAUD_STRATEGY_ADDRESS
        value: simulated-eth-strategy.release-0-8-0.svc:8082
      - name: TAUD_WHOLE_VENUE_SECRET
        value: /whole-venue-secret
      - name: TAUD_PROVEN
        value: 721a1ac57529c17b2aa5ca548d4224a6f215b0795260bc716a2c955e538541fc
      image: localhost/taud:dev
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 6
        httpGet:
          path: /livez
          port: http
          scheme: HTTP
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 2
      name: taud
      ports:
      - containerPort: 8080
        name: http
        protocol: TCP
      readinessProbe:
        failureThreshold: 2
        httpGet:
          path: /readyz
          port: http
          scheme: HTTP
        periodSeconds: 2
        successThreshold: 1
        timeoutSeconds: 2
      resources:
        limits:
          memory: 128Mi
        requests:
          cpu: 20m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      startupProbe:
        failureThreshold: 120
        httpGet:
          path: /livez
          port: http
          scheme: HTTP
        periodSeconds: 1
        successThreshold: 1
        timeoutSeconds: 2
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /etc/taud
        name: config
        readOnly: true
      - mountPath: /var/lib/taud
        name: data
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: token
        readOnly: true
      - mountPath: /secrets
        name: secrets
        readOnly: true
      - mountPath: /etc/taud-ca
        name: certificates
        readOnly: true
      - mountPath: /whole-venue-secret
        name: whole-venue-secret
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: false
    nodeName: simulated
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65532
      fsGroupChangePolicy: OnRootMismatch
      runAsGroup: 65532
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: simulated-eth-taud
    serviceAccountName: simulated-eth-taud
    terminationGracePeriodSeconds: 50
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          app.kubernetes.io/name: taudaemon
      maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
    volumes:
    - configMap:
        defaultMode: 292
        name: simulated-eth-taud-373f628806
      name: config
    - name: data
      persistentVolumeClaim:
        claimName: simulated-eth-taud
    - name: token
      projected:
        defaultMode: 288
        sources:
        - serviceAccountToken:
            expirationSeconds: 3600
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
    - name: secrets
      projected:
        defaultMode: 288
        sources:
        - secret:
            items:
            - key: allowed-hosts
              path: simulated/allowed-hosts
            - key: api-key
              path: simulated/api-key
            - key: private-key
              path: simulated/private-key
            name: simulated
            optional: false
        - secret:
            items:
            - key: allowed-chain
              path: simulated/allowed-chain
            - key: allowed-router
              path: simulated/allowed-router
            - key: allowed-burn-address
              path: simulated/allowed-burn-address
            - key: allowed-markets
              path: simulated/allowed-markets
            - key: max-order
              path: simulated/max-order
            - key: max-daily-buys
              path: simulated/max-daily-buys
            - key: token-decimals
              path: simulated/token-decimals
            name: simulated
            optional: true
    - name: certificates
      projected:
        defaultMode: 292
        sources:
        - configMap:
            items:
            - key: operator-ca.pem
              path: operator-ca.pem
            name: simulated-eth-taud-ca
    - name: whole-venue-secret
      projected:
        defaultMode: 288
        sources:
        - secret:
            name: simulated
            optional: true
        - secret:
            items:
            - key: allowed-hosts
              path: allowed-hosts
            - key: api-key
              path: api-key
            - key: private-key
              path: private-key
            name: simulated
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T20:49:49Z"
      status: "True"
      type: PodScheduled
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T20:50:15Z"
      status: "True"
      type: Ready
    containerStatuses:
    - image: localhost/taud:dev
      imageID: ""
      lastState: {}
      name: taud
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-09T20:49:50Z"
    hostIP: 127.0.0.1
    phase: Running
    podIP: 127.107.53.13
    podIPs:
    - ip: 127.107.53.13
    qosClass: Burstable
    startTime: "2027-01-09T20:49:49Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      taudaemon.io/applied-digest: 9b23344251ee682ecd0ec0d62cf518d578ecc13f95fa2dfc840681f37292bc15
      taudaemon.io/commands: '{"generation":1,"banSerial":1799527789576,"clearedLease":"b6da8584-b673-4f9a-9e6c-9bf5bf8ef5a7/sha256:3abac2e9cf40ca590ea16e60470a2eb5c0a730e6ebf3c082d1b1cbd9c4776e5e"}'
      taudaemon.io/epoch: "1"
      taudaemon.io/key-digest: sha256:3abac2e9cf40ca590ea16e60470a2eb5c0a730e6ebf3c082d1b1cbd9c4776e5e
      taudaemon.io/report: '{"version":1,"daemonVersion":"v0.8.0+source","podUID":"941545b4-cf19-46c6-b96a-9f60473f7dc1","bootID":"f64d8fcee4e6c82d","epoch":1,"ms":1799527815511,"phase":"Running","configDigest":"sha256:99626fbd3013b70bbc6e3e8cb26e10c23d787593f84f05748aa021cca19d16e3","specs":{"digest":"960fe3539f2a5dbb","bundled":true,"ruleFileCount":0},"engine":"the
        embedded engine runs all nine specs","tick":1,"healthy":true,"oracleFresh":true,"quarantine":{"active":false},"position":{"quantity":"2","cost":"201.6","entryTick":1,"id":"98dc1f24","realizedPnL":"0","value":"200","markTime":"2027-01-09T20:50:15Z","stopConfirmTime":"2027-01-09T20:50:15Z","stopPrice":"97","pnl":"-1.6","pnlToday":"-1.6","burned":"0"},"mark":{"price":"100"},"exchangeStop":{"state":"Working","trigger":"97","quantity":"2","orderID":"7a0dae0e3ab5511ba843f07d98dc1f24"},"capital":"3000","losses":{"maxLossPerDay":"90","maxTotalLoss":"450","lostInDay":"0","lostInTotal":"0","reserved":"13.00096","left":"76.99904"},"ledger":{"origin":"taudaemon.io/ledger/25ee5e8f6311db5e33ee8364230ae8695df79a8a12c087024d2dd388cb5b68e2","size":6,"head":"c02e71babee9ae3e0f70068b27def9f5579094e34525d855645a3a1c0e8fa3fb","shortHead":"c02e71babee9","root":"56c3540de07210e83d2c4b2b4671ed84b750785eafe51a124cdb7aaf0d8b63db","key":"taudaemon.io/ledger/25ee5e8f6311db5e33ee8364230ae8695df79a8a12c087024d2dd388cb5b68e2+32a8a28e+AdPPHJASrOkojcayhjzoNKXsJ3qdnMduG3o+wHLvenn6","signature":"MqiijteXy+Og/1AC1315vvJtPRirBkoeziYKswjvlMArgg+tXcXhHEX2wZ2uzN7bLONOwIdtkNAcZMM5OLDtc9ViWgg="},"books":"{\"ms\":1799527815511,\"market\":\"kraken
        https://exchange ETHUSD\",\"secret\":\"simulated\",\"position\":{\"qty\":\"2\",\"cost\":\"201.6\",\"entry\":\"100\",\"entry_tick\":1,\"reserve\":{\"amount\":\"13.086065818\",\"stop_bps\":300,\"emergency_bps\":200}},\"precision\":{\"step\":\"0.00000001\"},\"trade_pnl\":\"0\",\"realized_pnl\":\"0\",\"burned\":\"0\",\"cash\":\"2798.4\",\"capital\":\"3000\",\"peak\":\"3000\",\"day_start\":{\"day\":20827,\"equity\":\"3000\",\"last\":\"3000\"},\"quarantine\":{\"on\":false},\"open\":{\"side\":\"sell\",\"qty\":\"2\",\"limit\":\"95.06\",\"ref\":\"97\",\"trigger\":\"97\",\"best\":\"110\",\"expires\":1799527820508,\"tag\":\"98dc1f24\",\"why\":\"StopLoss\",\"seq\":4,\"id\":\"7a0dae0e3ab5511ba843f07d98dc1f24\",\"tick\":1,\"stop\":{\"state\":\"Working\"}},\"fallback\":{\"seq\":5,\"id\":\"7a0daecb797e7ba43f75625b98dc1f24\",\"qty\":\"2\",\"limit\":\"98\",\"ref\":\"100\",\"best\":\"110\"},\"tick\":1,\"last_price\":\"100\",\"specs\":{\"digest\":\"960fe3539f2a5dbb\",\"kernel\":\"110111101000011111\",\"words\":[null,null,[0,0,0,0,0,0,0],[1,1,0,1],[0,0,0,0,0,0,0,0,0,0,0],[0,0,0,0,0,0,0,0,0,0],null,null,[1,0,1,1,1,0,1,0,0]]}}","decision":"tick
        1: The strategy wanted to buy. Ordered a buy of 2 ETH at up to 100.50 USD.
        After tick 1: Ordered an exchange stop for 2 ETH at 97 USD.","blocks":[{"code":"PositionOpen","kind":"Trade","message":"a
        position is held","remedy":"buying resumes after the sale"}],"sources":{"fresh":"a,
        b, c"},"probing":true,"preflight":"Passed","preflightFindings":"every check
        passed","policy":{"uid":"25e298a1-6cf9-42ba-8d7d-52fecfa19fc1","generation":1,"verdict":"Compliant"},"banSerial":1799527789576}'
      taudaemon.io/trades: '[{"epoch":1,"number":1,"ms":1799527815511,"reason":"Bought","message":"Bought
        2 ETH at 100 USD for 200 USD."}]'
    creationTimestamp: "2027-01-09T20:49:49Z"
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/account: 019dc21e0f2726ca7b24f63366fb95dd
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud
    namespace: release-0-8-0
    ownerReferences:
    - apiVersion: taudaemon.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: TauDaemon
      name: simulated-eth
      uid: 778669ee-6438-41e1-bff8-66bf259c121d
    resourceVersion: "346"
    uid: b6da8584-b673-4f9a-9e6c-9bf5bf8ef5a7
  spec:
    acquireTime: "2027-01-09T20:50:15.326457Z"
    holderIdentity: 941545b4-cf19-46c6-b96a-9f60473f7dc1/f64d8fcee4e6c82d
    leaseDurationSeconds: 20
    leaseTransitions: 1
    renewTime: "2027-01-09T20:50:16.327851Z"
kind: List
metadata:
  resourceVersion: ""
