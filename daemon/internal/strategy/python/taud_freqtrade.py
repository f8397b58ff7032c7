"""Runs an unchanged freqtrade strategy under taud, which writes this file: see docs/strategies/freqtrade.md.

    taud_freqtrade.py FILE --class=CLASS         responds to taud's requests
    taud_freqtrade.py --describe FILE [CLASS]    prints what taud init needs, as one line of JSON

The class supplies signals and callbacks. Its stops and protections are in the manifest, and so is its
ROI table unless it can decline that. Anything else that it changes in IStrategy is refused. You
install freqtrade: taud does not contain it.

PAIR         the pair in the metadata of the class's methods
PAIRS        with --describe: all pairs that will get an agent, separated by spaces
FEE_BPS      the fee of a buy and of a sell, for the profit that a callback sees
WINDOW       the number of candles that it gets live
SETTINGS     the class's settings when the manifest was written; it is refused if they have changed
PARAMETERS   its parameter file, if it has one
FREQTRADE    the package's folder, if that is outside the Python installation
"""
import contextlib
import gc
import importlib.util
import inspect
import json
import os
import sys
import tempfile
import traceback
import warnings
from pathlib import Path

import taud
from taud_freqtrade_callbacks import Callbacks, owns_roi
from taud_freqtrade_checks import (SETTINGS, Refused, Source, check_bot, check_changes, check_instance, notes, warn,
                                   words)
from taud_freqtrade_data import Provider, Table, Trial, check_timeframe, milliseconds, to_frame

PAIR = os.environ.get("PAIR", "BTC/USDT")

# The candles that the class gets besides its startup_candle_count, so that long averages settle.
SETTLING_CANDLES = 500

# freqtrade enters again after a stop while the signal lasts. A plain long would not.
ENTER = {"want": "long", "entry_only": True}

# A series with fewer candles may be too short for a class's indicators.
SHORT_SERIES = 200


def load(file, name, scratch):
    """Returns the started strategy, its source, and all that taud cannot honour in it."""
    import_freqtrade(scratch)
    from freqtrade.strategy import IStrategy

    cls = find_class(file, name, IStrategy)
    try:
        strategy = start(file, cls.__name__, scratch, PAIR)
    except Exception:
        causes = check_class(cls, Source(cls, cls))
        if causes:  # one of them is the likely reason
            raise Refused(*dict.fromkeys(causes)) from None
        raise
    source = Source(cls, strategy)
    return strategy, source, list(dict.fromkeys(check_class(strategy, source) + check_instance(strategy)))


def check_class(strategy, source):
    uses = check_bot(source.running, Provider)
    return check_changes(strategy, source.names) + [f"{name}: {advice}" for name, advice in uses.items()]


def import_file(name, file):
    spec = importlib.util.spec_from_file_location(name, file)
    module = importlib.util.module_from_spec(spec)
    sys.modules.setdefault(name, module)
    spec.loader.exec_module(module)
    return module


def import_freqtrade(scratch):
    os.environ.setdefault("NUMBA_CACHE_DIR", str(scratch))  # pandas_ta fails without a cache that it can write
    os.environ["JOBLIB_MULTIPROCESSING"] = "0"  # the sandbox has no semaphores, and joblib would warn
    gc.disable()  # the import makes many objects and little garbage
    sys.modules["skopt"] = None  # only hyperopt needs it, and it imports scikit-learn
    try:
        # The sandbox lets Python read that folder, but not search its parent. An image has no such folder.
        if os.path.isdir(os.environ.get("FREQTRADE", "")):
            import_file("freqtrade", Path(os.environ["FREQTRADE"], "__init__.py"))
        import freqtrade.strategy  # noqa: F401
    except ImportError as error:
        sys.exit(f"{sys.executable} cannot import freqtrade ({error}): install it, as with "
                 "python3 -m venv .venv && .venv/bin/pip install freqtrade, and name that Python with "
                 "taud init --python, or in spec.strategy.program.command")
    del sys.modules["skopt"]
    gc.freeze()
    gc.enable()
    for noise in (FutureWarning, DeprecationWarning):  # pandas would repeat them at every candle
        warnings.simplefilter("ignore", noise)
    warnings.filterwarnings("ignore", "DataFrame is highly fragmented")


def find_class(file, name, base):
    module = import_file(file.stem, file)
    classes = {cls.__name__: cls for cls in vars(module).values()
               if inspect.isclass(cls) and base in cls.__mro__ and cls.__module__ == file.stem}
    if not name and len(classes) == 1:
        [name] = classes
    if name not in classes:
        raise Refused(f"expected {name or 'one subclass of IStrategy'}, found {', '.join(classes) or 'none'}; "
                      "choose one with --class")
    return classes[name]


def start(file, name, scratch, pair):
    """Lets freqtrade load the class, so that its defaults, old names and parameter file apply."""
    from freqtrade.enums import CandleType, RunMode, TradingMode
    from freqtrade.resolvers import StrategyResolver

    scratch = Path(tempfile.mkdtemp(dir=scratch))
    folder = scratch / "strategies"  # freqtrade runs every file of the folder that it searches
    folder.mkdir()
    # Unlike a copy, this keeps the file's own path in tracebacks and in __file__. The sandbox allows no link.
    (folder / file.name).write_text(
        f"__file__ = {str(file.absolute())!a}\nexec(compile({file.read_bytes()!r}, __file__, 'exec'))\n")
    parameters = file.with_suffix(".json")
    if parameters.exists():
        (folder / parameters.name).write_bytes(parameters.read_bytes())
    strategy = StrategyResolver.load_strategy({
        "strategy": name, "user_data_dir": scratch, "runmode": RunMode.BACKTEST, "dry_run": True,
        "stake_currency": pair.split("/")[-1], "trading_mode": TradingMode.SPOT, "candle_type_def": CandleType.SPOT,
        "exchange": {"name": "", "pair_whitelist": [pair]}})
    strategy.dp = Provider(RunMode.BACKTEST, pair, getattr(strategy, "timeframe", None))
    strategy.ft_bot_start()
    return strategy


def settings(strategy):
    """Returns the settings that are set, as JSON has them."""
    return json.loads(json.dumps({name: getattr(strategy, name) for name in SETTINGS if getattr(strategy, name, None)}))


def window(strategy):
    """Returns the candles that the class gets live. With only its warm-up, it would never signal."""
    candles = int(os.environ.get("WINDOW", strategy.startup_candle_count + SETTLING_CANDLES))
    if candles <= strategy.startup_candle_count:
        raise Refused(f"WINDOW must be above startup_candle_count, which is {strategy.startup_candle_count}, "
                      f"got {candles}")
    return candles


def manifest_settings(strategy, source):
    return {**settings(strategy), **({"roi_as_target": True} if owns_roi(strategy, source) else {})}


def callbacks(strategy, source):
    """Returns the review function of taud.run, or None if the class needs none."""
    if source.callbacks or owns_roi(strategy, source):
        return Callbacks(strategy, source, int(os.environ.get("FEE_BPS", 10)) / 10_000).review
    return None


def try_out(strategy, source):
    """Runs the class on a random walk, and returns the series that it reads and notes."""
    candles = Trial(window(strategy), milliseconds(strategy.timeframe))
    try:
        candles.analysis = Analysis(analyze(strategy, candles), candles)
        if review := callbacks(strategy, source):
            price = candles["close"][-2]
            position = {"quantity": 1, "entry": price, "high": price, "low": price, "opened": candles["time"][-1],
                        "why": "", "stop": None}
            review(candles, -2, ENTER, None)
            review(candles, -1, {"want": "keep"}, position)
        if words(source.reached(source.callbacks)) & {"get_pair_dataframe", "historic_ohlcv"}:
            for series in strategy.informative_pairs():  # the trial does not reach every branch of a callback
                strategy.dp.get_pair_dataframe(*series)
    except Refused:
        raise
    except Exception as error:
        traceback.print_exc()
        raise Refused(*sorted(strategy.dp.denied) or [f"it fails on trial candles with {error!r:.300}"]) from None
    return candles.wanted, check_prices(candles.analysis.table, candles)


def check_prices(table, candles):
    """Returns a note if the class has overwritten a price."""
    changed = []
    for name in ("open", "high", "low", "close"):
        found = table.values(name)
        if any(found.get(time, price) != price for time, price in zip(candles["time"], candles[name])):
            changed.append(name)
    if not changed:
        return []
    return [f"the class overwrites {', '.join(changed)}: freqtrade's backtest fills at those prices, which no "
            "exchange would, so its result can be far too good; taud fills at the real ones"]


def describe(file, name, scratch):
    strategy, source, causes = load(file, name, scratch)
    cls = type(strategy)
    declared = manifest_settings(strategy, source)
    found = notes(strategy, source, Provider)
    series = {}
    for pair in os.environ.get("PAIRS", "").split() or [PAIR]:
        if causes or not {"timeframe", "stoploss"} <= set(declared):  # taud init refuses those
            break
        try:
            wanted, more = try_out(strategy if pair == PAIR else start(file, cls.__name__, scratch, pair), source)
            series.update(wanted)
            found += more
        except Refused as refused:
            causes += refused.args
    if not series and "informative_pairs" in source.names:
        found.append("informative_pairs are not fetched: the class never reads them")

    files = {file.name}
    if file.with_suffix(".json").exists():
        files.add(file.with_suffix(".json").name)
    for name, module in list(sys.modules.items()):
        path = Path(os.path.realpath(vars(module).get("__file__") or "/")) if inspect.ismodule(module) else Path("/")
        top = name.partition(".")[0]
        if top != "taud" and not top.startswith("taud_freqtrade") and path == file.parent / f"{top}.py":
            files.add(path.name)
        elif top != "freqtrade" and file.parent / top in path.parents:
            causes.append(f"import {top}: a ConfigMap has no folders; move its modules next to {file.name}")
    return {"class": cls.__name__, "settings": declared, "window": window(strategy), "files": sorted(files),
            "series": list(series.values()), "notes": list(dict.fromkeys(found)),
            "refused": list(dict.fromkeys(causes))}


def check_manifest(file, now):
    """Refuses a class that is no longer the one from which the manifest was written."""
    was = json.loads(os.environ.get("SETTINGS", "{}"))
    causes = [f"{name} is {json.dumps(now.get(name))}, but the manifest was written for {json.dumps(was.get(name))}"
              for name in {**was, **now} if was.get(name) != now.get(name)]
    if causes:
        raise Refused(
            *causes, f"run taud init --freqtrade {file} with a new folder, and copy what differs in its agent.yaml")


def check_parameters(file):
    """The sandbox and a ConfigMap have only the files that are listed."""
    parameters = file.with_suffix(".json")
    if parameters.exists() and "PARAMETERS" not in os.environ:
        raise Refused(f"{parameters} is new: name it as PARAMETERS in spec.strategy.program.env, "
                      "and list it in kustomization.yaml")
    if "PARAMETERS" in os.environ and not parameters.exists():
        raise Refused(f"{parameters} is missing: restore it, or remove PARAMETERS from spec.strategy.program.env")


def analyze(strategy, candles):
    """Returns the table that the populate methods make of the candles."""
    strategy.dp.show(candles, candles["time"][-1] + milliseconds(strategy.timeframe))
    before = settings(strategy)
    frame = strategy.analyze_ticker(to_frame(candles, strategy.timeframe), {"pair": strategy.dp.pair})
    causes = check_instance(strategy)
    if settings(strategy) != before:
        causes.append("a populate method changes the stops or the ROI table; set them in the class")
    if not frame["date"].is_monotonic_increasing:
        causes.append("the populate methods must keep the rows in the order of time")
    if causes:
        raise Refused(*causes)
    return Table(frame, strategy.timeframe)


def analyze_if_ready(strategy, candles):
    """Returns None during the warm-up, which includes a class that fails on a series that has just begun."""
    if len(candles["time"]) <= strategy.startup_candle_count:
        return None
    try:
        return analyze(strategy, candles)
    except Refused:
        raise
    except Exception as error:
        short = [name for name, series in candles.series.items() if len(series["time"]) < SHORT_SERIES]
        if not short or strategy.dp.denied:
            raise
        warn(f"no signals while {', '.join(short)} has too few candles: the class raises {type(error).__name__}")
        return None


class Analysis:
    """What the callbacks need of a table, by the time of a candle. Without a table, it has no signals."""

    def __init__(self, table, candles):
        self.table = table
        self.entries = table.signalled("enter_long") if table else ()
        self.enter_tags = table.values("enter_tag") if table else {}
        self.exit_tags = table.values("exit_tag") if table else {}
        self.highs = dict(zip(candles["time"], candles["high"]))
        self.lows = dict(zip(candles["time"], candles["low"]))
        if table:
            table.frame = table.frame.copy()  # joins the columns into blocks, which are much faster to slice


def signals(strategy, candles, reviewed):
    count = len(candles["time"])
    warm_up = strategy.startup_candle_count
    check_timeframe(candles["time"], strategy.timeframe)
    table = analyze_if_ready(strategy, candles)
    if reviewed:
        candles.analysis = Analysis(table, candles)
    if not table:
        return ["keep"] * count
    if count > window(strategy):  # a backtest
        for note in check_prices(table, candles):
            warn(note)
    plot(strategy, table)

    entries = table.signalled("enter_long")
    exits = table.signalled("exit_long")
    leave = "flat"
    if not strategy.use_exit_signal:
        leave = "keep"
    elif strategy.exit_profit_only:
        leave = {"want": "keep", "flat_above": strategy.exit_profit_offset}
    choice = {(True, False): ENTER, (False, True): leave}  # both at once cancel each other
    wants = [choice.get((time in entries, time in exits), "keep") for time in candles["time"]]
    wants[:warm_up] = ["keep"] * warm_up
    trails = strategy.trailing_stop and not strategy.trailing_only_offset_is_reached and strategy.stoploss > -1
    if trails and not reviewed:
        wants[warm_up:] = [trail(wants[i], candles, i, strategy.stoploss) for i in range(warm_up, count)]
    return wants


def plot(strategy, table):
    """Draws the columns that plot_config names. Its colours, fills and bars are ignored."""
    try:
        config = getattr(strategy, "plot_config", None) or {}
        for pane, names in [("", config.get("main_plot", ())), *config.get("subplots", {}).items()]:
            for name in names:
                if name in table.names:
                    taud.plot(name, table.column(name), pane, table.times)
                else:
                    warn("plot_config names a column that the dataframe lacks, so that line is not drawn")
    except Exception as error:
        warn(f"plot_config is ignored: it raises {type(error).__name__}")


def trail(want, candles, i, stoploss):
    """Adds the stop that trails by stoploss. The manifest has room only for trailing_stop_positive."""
    if want == "flat":
        return want
    peak = candles["close" if want == ENTER else "high"][i]  # the high before an entry is not the position's
    return {**(want if isinstance(want, dict) else {"want": want}), "stop": float(peak * (1 + stoploss))}


@contextlib.contextmanager
def prints_to_log():
    """Keeps what the class prints while it loads out of the pipe. Later, taud.py does that."""
    pipe = os.dup(1)
    os.dup2(2, 1)
    try:
        yield
    finally:
        sys.stdout.flush()
        os.dup2(pipe, 1)
        os.close(pipe)


def main(args, scratch):
    if args[0] == "--describe":
        file = Path(args[1])
        try:
            with prints_to_log():
                description = describe(file, "".join(args[2:]), scratch)
        except Refused as refused:
            description = {"refused": refused.args}
        print(json.dumps(description))
        return

    file = Path(args[0])
    try:
        with prints_to_log():
            check_parameters(file)
            strategy, source, causes = load(file, args[1].removeprefix("--class="), scratch)
            if causes:
                raise Refused(*causes)
            check_manifest(file, manifest_settings(strategy, source))
    except Refused as refused:
        sys.exit(f"{file} is refused: {refused}")
    review = callbacks(strategy, source)
    taud.run(lambda candles: signals(strategy, candles, bool(review)), window=window(strategy), review=review)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as temporary:
        main(sys.argv[1:], Path(temporary))
