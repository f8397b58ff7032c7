"""Part of taud_freqtrade.py: turns taud's candles into the frames that a class reads."""
import bisect
import collections
import math
import operator
import random
import re
import sys
from datetime import datetime, timezone

import taud
from taud_freqtrade_checks import ONLY_CANDLES, Refused

MINUTE = 60_000
DAY = 1440 * MINUTE

# The most rows that get_analyzed_dataframe returns, as in freqtrade.
ANALYZED_ROWS = 1000


def milliseconds(timeframe):
    units = {"s": 1000, "m": MINUTE, "h": 60 * MINUTE, "d": DAY, "w": 7 * DAY, "M": 30 * DAY}
    return int(timeframe[:-1]) * units[timeframe[-1]]


def date(ms):
    return datetime.fromtimestamp(ms / 1000, timezone.utc)


def check_timeframe(times, timeframe):
    """Compares the usual distance of the candles. A few candles may have more gaps than neighbours."""
    times = times[:1000]
    if len(times) < 20:
        return
    [(found, _)] = collections.Counter(round(b - a, -3) for a, b in zip(times, times[1:])).most_common(1)
    if found != milliseconds(timeframe):
        raise Refused(f"timeframe is {timeframe}, but the candles are {found / MINUTE:g}m apart; "
                      f"use data and a tick.interval of {timeframe}")


def without_gaps(candles, timeframe):
    """Returns the candles as a class expects them, with flat ones in each gap."""
    step = milliseconds(timeframe)
    if max(map(operator.sub, candles["time"][1:], candles["time"]), default=0) < 2 * step:
        return candles
    filled = []
    for candle in zip(*(candles[name] for name in taud.COLUMNS)):
        while filled and candle[0] - filled[-1][0] >= 2 * step:
            time, _, _, _, close, _ = filled[-1]
            filled.append((time + step, close, close, close, close, 0))
        filled.append(candle)
    return dict(zip(taud.COLUMNS, map(list, zip(*filled))))


def to_frame(candles, timeframe):
    import pandas

    filled = without_gaps(candles, timeframe)
    prices = {name: pandas.Series(filled[name], dtype=float) for name in taud.COLUMNS[1:]}
    return pandas.DataFrame({"date": pandas.to_datetime(filled["time"], unit="ms", utc=True), **prices})


class Table:
    """A frame whose rows are found by time, because a class may have dropped some."""

    def __init__(self, frame, timeframe):
        self.frame = frame
        self.step = milliseconds(timeframe)
        self.times = frame["date"].values.astype("datetime64[ms]").astype("int64").tolist()
        self.names = list(frame)
        self.last = (None, None)  # a slice and its rows, which several callbacks of a candle ask for

    def column(self, name):
        """Returns the first column of that name. With buy_tag, freqtrade has enter_tag twice, and does the same."""
        return self.frame.iloc[:, self.names.index(name)]

    def values(self, name):
        """Returns a column by time."""
        return dict(zip(self.times, self.column(name).tolist())) if name in self.names else {}

    def signalled(self, name):
        """Returns the times at which a column is 1."""
        flags = self.column(name).eq(1).fillna(False).tolist() if name in self.names else ()
        return {time for time, flag in zip(self.times, flags) if flag}

    def closed(self, now, most=math.inf):
        """Returns the last rows whose candles had closed by now."""
        end = bisect.bisect_right(self.times, now - self.step)
        rows = slice(max(end - most, 0), end)
        if rows != self.last[0]:
            self.last = (rows, self.frame.iloc[rows])
        return self.last[1]


class Provider:
    """Stands in for self.dp. It returns no candle that closes after the time of show."""

    runmode = None

    def __init__(self, runmode, pair, timeframe):
        self.runmode = runmode
        self.pair = pair
        self.denied = set()  # the causes are kept, because the class may catch the exception
        self._timeframe = timeframe
        self._candles = None
        self._analyzed = None
        self._now = 0
        self._tables = {}

    def show(self, candles, now, analyzed=None):
        if candles is not self._candles:
            self._tables = {}
        self._candles = candles
        self._now = now
        self._analyzed = analyzed

    def current_whitelist(self):
        return [self.pair]

    def market(self, pair):
        base, _, quote = pair.partition("/")
        return {"symbol": pair, "base": base, "quote": quote, "spot": True}

    def send_msg(self, message, **_):
        print(message, file=sys.stderr)

    def get_analyzed_dataframe(self, pair, timeframe):
        import pandas

        if pair != self.pair:
            self._deny(f"dp.get_analyzed_dataframe of {pair}: an agent analyzes one pair; use dp.get_pair_dataframe")
        if self._analyzed is None or timeframe != self._timeframe:  # freqtrade has none either
            return pandas.DataFrame(), date(0)
        return self._analyzed.closed(self._now, ANALYZED_ROWS), date(self._now)

    def get_pair_dataframe(self, pair, timeframe=None, candle_type=""):
        timeframe = timeframe or self._timeframe
        if candle_type not in ("", None, "spot") or not re.fullmatch(r"[\w.]+/[\w.]+", pair):
            self._deny(f"the candles of {pair}: expected a spot market, such as BTC/USDT")
        if (pair, timeframe) not in self._tables:
            self._tables[pair, timeframe] = Table(to_frame(self._find(pair, timeframe), timeframe), timeframe)
        return self._tables[pair, timeframe].closed(self._now).copy()

    historic_ohlcv = get_pair_dataframe

    # freqtrade's @informative calls these two in place of the public methods.
    def _market(self, pair, exchange_name=None):
        return self.market(pair)

    def _get_pair_dataframe(self, pair, timeframe=None, candle_type="", exchange_name=None):
        if exchange_name:
            self._deny(f"@informative with exchange={exchange_name!r}: all candles come from the agent's own source; "
                       "remove that argument")
        return self.get_pair_dataframe(pair, timeframe, candle_type)

    def _find(self, pair, timeframe):
        what = f"the {timeframe} candles of {pair}"
        if self._candles is None:
            self._deny(f"{what}: there are none yet when the class starts; read them in populate_indicators")
        if (pair, timeframe) == (self.pair, self._timeframe):
            return self._candles
        step = milliseconds(timeframe)
        if step % milliseconds(self._timeframe) or step > DAY:
            self._deny(f"{what}: expected a multiple of the timeframe {self._timeframe}, up to 1d")
        market = "" if pair == self.pair else pair
        name = re.sub("[^a-z0-9]+", "-", f"{market or 'own'}-{timeframe}".lower())
        if isinstance(self._candles, Trial):
            return self._candles.read(name, market, step)
        series = self._candles.series.get(name)
        if series is None or series.interval != step:
            self._deny(f"{what}: expected {{name: {name}, market: {pair}, interval: {step // MINUTE}m}} "
                       "in spec.strategy.series; add it")
        return series

    def _deny(self, cause):
        self.denied.add(cause)
        raise Refused(cause)

    def __getattr__(self, name):
        cause = f"dp.{name}: {ONLY_CANDLES}"
        if not name.startswith("_"):
            self.denied.add(cause)
        raise AttributeError(cause)


class Trial(dict):
    """A random walk on which taud init runs a class, to see that it works and which series it reads."""

    END = 19_000 * DAY

    def __init__(self, count, step):
        draw = random.Random(step)
        rows = []
        close = 100.0
        for time in range(self.END - count * step, self.END, step):
            first = close
            close *= draw.lognormvariate(0, 0.01)
            high = max(first, close) * draw.uniform(1, 1.005)
            low = min(first, close) * draw.uniform(0.995, 1)
            rows.append((time, first, high, low, close, draw.uniform(100, 1000)))
        super().__init__(zip(taud.COLUMNS, map(list, zip(*rows))))
        self.series = {}
        self.wanted = {}

    def read(self, name, market, step):
        self.wanted[name] = {"name": name, "market": market, "minutes": step // MINUTE}
        return Trial(len(self["time"]), step)
