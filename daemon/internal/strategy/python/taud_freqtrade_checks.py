"""Part of taud_freqtrade.py: finds what taud cannot honour in a class, and what it does differently."""
import ast
import functools
import inspect
import sys
from types import SimpleNamespace

# The settings that taud init turns into the manifest.
SETTINGS = ("timeframe", "startup_candle_count", "stoploss", "minimal_roi", "trailing_stop", "trailing_stop_positive",
            "trailing_stop_positive_offset", "trailing_only_offset_is_reached", "protections")

CALLBACKS = ("custom_exit", "custom_sell", "custom_stoploss", "confirm_trade_entry", "confirm_trade_exit",
             "bot_loop_start")

# All that a class may change in IStrategy. A name that a later freqtrade adds is thus refused.
HONOURED = SETTINGS + CALLBACKS + (
    "populate_indicators", "populate_entry_trend", "populate_exit_trend", "populate_buy_trend", "populate_sell_trend",
    "bot_start", "use_exit_signal", "exit_profit_only", "exit_profit_offset", "use_custom_stoploss",
    "ignore_roi_if_entry_signal", "informative_pairs", "INTERFACE_VERSION", "version", "plot_config",
    "plot_annotations", "process_only_new_candles", "disable_dataframe_checks", "stake_currency", "dp")
UNUSED = {
    "order_types": "taud submits immediate-or-cancel limit orders, "
                   "and spec.risk.exchangeStop keeps a stop at the exchange",
    "order_time_in_force": "taud's orders are immediate-or-cancel",
    **dict.fromkeys(("unfilledtimeout", "check_entry_timeout", "check_exit_timeout", "check_buy_timeout",
                     "check_sell_timeout", "adjust_entry_price", "adjust_exit_price", "adjust_order_price"),
                    "taud's orders never rest"),
    "ignore_buying_expired_candle_after": "taud has its own limit for a stale candle",
    "max_open_trades": "an agent holds one position in one pair",
    "stake_amount": "spec.economics sets the size of a buy",
    "leverage": "taud trades spot, where freqtrade does not call it either",
}

# What freqtrade uses only if a setting is on.
SWITCHES = {
    "custom_stoploss": "use_custom_stoploss",
    "custom_roi": "use_custom_roi",
    "custom_exit": "use_exit_signal",
    "custom_sell": "use_exit_signal",
    "adjust_trade_position": "position_adjustment_enable",
    "max_entry_position_adjustment": "position_adjustment_enable",
}

# What to do about the usual causes.
ONLY_CANDLES = "a class gets only closed candles; compute it from those"
ADVICE = {
    "can_short": "taud does not sell short; set it to False to trade only the long signals",
    **dict.fromkeys(("position_adjustment_enable", "adjust_trade_position", "max_entry_position_adjustment"),
                    "a position is one buy; remove it"),
    **dict.fromkeys(("use_custom_roi", "custom_roi"),
                    "taud does not call custom_roi; remove it, and compare current_profit in custom_exit"),
    "custom_stake_amount": "remove it, and set the size in spec.economics",
}
OTHER_ADVICE = "taud does not use it; remove it, and express it as a signal, in custom_exit or in spec.risk.rules"

# Attributes through which a class reaches freqtrade's running bot, and the classes of its database.
BOT = ("wallets", "freqai", "lock_pair", "unlock_pair", "unlock_reason", "is_pair_locked")
DATABASE = ("Trade", "Order", "PairLocks")


class Refused(Exception):
    """Its arguments are the causes."""

    def __str__(self):
        return "; ".join(self.args)


@functools.cache
def warn(text):
    """Logs each text once."""
    print("warning:", text, file=sys.stderr)


def unused(strategy):
    """Returns the names that have no effect, each with the reason."""
    off = {name: f"{switch} is False" for name, switch in SWITCHES.items() if not getattr(strategy, switch, True)}
    return {**UNUSED, **off}


def check_changes(strategy, names):
    """Returns a cause for each of the names that differs from IStrategy's, and may not."""
    from freqtrade.strategy import IStrategy

    allowed = {*HONOURED, *unused(strategy), "_abc_impl"}
    return [f"{name}: {ADVICE.get(name, OTHER_ADVICE)}" for name in names
            if hasattr(IStrategy, name) and name not in allowed and not name.startswith("__")
            and getattr(strategy, name) != getattr(IStrategy, name)]


def check_instance(strategy):
    """Finds what the class has changed, or asked for, while it ran."""
    changed = [name for name in vars(strategy) if not name.startswith("_")]
    return check_changes(strategy, changed) + sorted(strategy.dp.denied)


def check_bot(nodes, provider):
    """Returns the uses of the running bot among syntax nodes, each with advice."""
    uses = {}
    for node in nodes:
        if not isinstance(node, ast.Attribute):
            continue
        owner = getattr(node.value, "attr", None) or getattr(node.value, "id", None)
        if owner == "dp" and not hasattr(provider, node.attr):
            uses[f"dp.{node.attr}"] = ONLY_CANDLES
        elif owner in DATABASE or owner == "self" and node.attr in BOT:
            uses[f"{owner}.{node.attr}"] = "no freqtrade bot runs; use only the candles and a callback's trade"
    return uses


class Source:
    """The syntax of a class and its own bases. The checks at run time catch what is missed here."""

    def __init__(self, cls, strategy):
        """strategy is the instance, or the class again if that could not be started."""
        from freqtrade.strategy import IStrategy

        members = [item for each in cls.__mro__ if each not in IStrategy.__mro__ for item in vars(each).items()]
        self.names = [name for name, _ in members]
        self.methods = {}  # the definitions of each name, the class's own first
        for name, value in members:
            self.methods.setdefault(name, []).extend(parse(value))
        off = unused(strategy)
        roots = [name for name, value in members
                 if name not in off and (hasattr(IStrategy, name) or hasattr(value, "_ft_informative"))]
        self.callbacks = [name for name in CALLBACKS if name in roots]
        self.running = self.reached(roots)

    def everything(self):
        return [node for trees in self.methods.values() for tree in trees for node in ast.walk(tree)]

    def reached(self, roots):
        """Returns the nodes that a call of these methods may run."""
        nodes = []
        names = list(dict.fromkeys(roots))
        for name in names:  # which grows
            found = [node for tree in self.methods.get(name, ()) for node in runnable(tree)]
            names += sorted(words(found).intersection(self.methods).difference(names))
            nodes += found
        return nodes

    def declines_exits(self):
        """Reports whether confirm_trade_exit may return anything but True."""
        if "confirm_trade_exit" not in self.callbacks:
            return False
        trees = self.methods["confirm_trade_exit"]
        if not trees or not isinstance(trees[0], ast.FunctionDef) or trees[0].decorator_list:
            return True
        results = [node.value for node in runnable(trees[0]) if isinstance(node, ast.Return)]
        always_returns = any(isinstance(node, ast.Return) for node in taken(trees[0].body))
        return not always_returns or any(getattr(result, "value", None) is not True for result in results)


def parse(member):
    """Returns the statements that define a method or a property, or none."""
    function = getattr(member, "fget", None) or getattr(member, "__func__", member)
    if not inspect.isfunction(function):
        return []
    try:
        text = inspect.getsource(function)  # not dedented, which a comment in the first column would prevent
        return ast.parse("if True:\n" + text).body[0].body if text[0].isspace() else ast.parse(text).body
    except (OSError, SyntaxError):
        return []


def words(nodes):
    """Returns the attribute names and the constants among syntax nodes."""
    return {node.attr if isinstance(node, ast.Attribute) else node.value
            for node in nodes if isinstance(node, (ast.Attribute, ast.Constant))}


@functools.cache
def runnable(tree):
    """Returns the nodes of a tree that can run while runmode is backtest."""
    nodes = [tree]
    for node in nodes:  # which grows
        for value in vars(node).values():
            if isinstance(value, list):
                nodes += taken(value)
            elif isinstance(value, ast.AST):
                nodes.append(value)
    return nodes


def taken(block):
    """Returns a block up to its return, with each test of runmode replaced by the branch that it takes."""
    nodes = []
    for node in block:
        result = outcome(node.test) if isinstance(node, ast.If) else None
        if result is not None:
            nodes += taken(node.body if result else node.orelse)
        elif isinstance(node, ast.AST):
            nodes.append(node)
        if nodes and isinstance(nodes[-1], ast.Return):
            break
    return nodes


def outcome(test):
    """Returns the value of a condition if runmode alone decides it, and otherwise None."""
    from freqtrade.enums import RunMode

    if isinstance(test, ast.BoolOp):
        decisive = isinstance(test.op, ast.Or)
        results = [outcome(value) for value in test.values]
        if decisive in results:
            return decisive
        return None if None in results else not decisive
    names = words(ast.walk(test))
    if "runmode" not in names:
        return None
    mode = {"runmode": RunMode.BACKTEST}
    known = {"self": SimpleNamespace(config=mode, dp=SimpleNamespace(**mode)), "config": mode, "RunMode": RunMode}
    try:
        return bool(eval(ast.unparse(test), known))
    except Exception:  # it depends on more
        return None


def notes(strategy, source, provider):
    """Returns where taud treats this class differently from freqtrade."""
    found = [f"{name} is not used: {why}" for name, why in unused(strategy).items() if name in source.names]
    nodes = source.everything()
    idle = sorted(check_bot(nodes, provider))
    if idle:
        found.append(f"taud lacks {', '.join(idle)}, which the class has only in code that is not called, "
                     "or only in live runmode")
    present = words(nodes).difference(CALLBACKS).union(source.callbacks)
    found += [note for word, note in NOTES.items() if word in present]
    if source.callbacks:
        found.append("callbacks run when a candle closes, not every few seconds, and what they store is lost at a "
                     "restart")
    if source.declines_exits():
        found.append("confirm_trade_exit can't decline stoploss, trailing_stop or a limit of the manifest, unlike in "
                     "freqtrade; it is asked in advance about an ROI level and a custom stop")
    return found


# The note for a class that has this callback, or mentions this word.
NOTES = {
    "runmode": "runmode is always backtest, so that the class signals the same live",
    "config": "self.config has only the pair and the class's settings, because config.json is not read",
    "enter_short": "enter_short is ignored, as on a spot market in freqtrade",
    "max_rate": "trade.max_rate has only closed candles; freqtrade's backtest adds the high of the coming one",
    "custom_stoploss": "custom_stoploss sees a candle's high only after its close; freqtrade's backtest raises the "
                       "stop and sells within that candle, so its exits are earlier and its return differs",
    "confirm_trade_entry": "if confirm_trade_entry raises an exception, nothing is bought; freqtrade would buy",
    "bot_loop_start": "bot_loop_start runs only at candles with a position or an entry signal",
}
