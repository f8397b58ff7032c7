"""Part of taud_freqtrade.py: turns a class's callbacks into signals.

The trade is rebuilt from taud's position at each candle, so a restart does not change it. What
freqtrade decides within the coming candle is sent in advance, as a stop and a target.
"""
import contextlib
import copy
import functools
import inspect
import math

from taud_freqtrade_checks import Refused, warn, words
from taud_freqtrade_data import MINUTE, date, milliseconds

# A target can be moved but not withdrawn. This multiple of the price stands for none.
OUT_OF_REACH = 11

# The stake that a callback sees before a buy, which taud sizes later.
NOMINAL_STAKE = 1000


class Callbacks:
    """Its review is the second function of taud.run."""

    def __init__(self, strategy, source, fee):
        self.strategy = strategy
        self.fee = fee
        self.step = milliseconds(strategy.timeframe)
        self.defined = set(source.callbacks)
        if "custom_sell" in self.defined:
            self.defined.add("custom_exit")  # which calls it
        self.stops_after_fill = ("custom_stoploss" in self.defined
                                 and "after_fill" in inspect.getfullargspec(strategy.custom_stoploss).args)
        self.declines = source.declines_exits()
        self.owns_roi = owns_roi(strategy, source)
        self.state = {name: state_of(source, name) for name in source.callbacks}
        self.failed = set()
        self.unconfirmed = None  # the trade and its levels, until confirm_trade_exit has seen its exit
        self.candles = None
        self.now = 0

    def review(self, candles, i, signal, position):
        self.candles = candles
        self.move_to(candles["time"][i] + self.step)
        stoploss = self.strategy.stoploss
        self.call("bot_loop_start", None)
        result = self.hold(i, signal, position) if position else self.enter(i, signal)
        if self.strategy.dp.denied:
            raise Refused(*sorted(self.strategy.dp.denied))
        if self.strategy.stoploss != stoploss:
            raise Refused("a callback changes stoploss; return the stop from custom_stoploss")
        return result

    def move_to(self, now):
        self.now = now
        self.strategy.dp.show(self.candles, now, self.candles.analysis.table)

    def call(self, name, default, **arguments):
        """Returns a callback's result, or the default if the class lacks it or it fails."""
        if name not in self.defined:
            return default
        if "trade" in arguments:
            arguments.update(pair=self.strategy.dp.pair, trade=copy.copy(arguments["trade"]))
        try:
            return getattr(self.strategy, name)(current_time=date(self.now), **arguments)
        except Refused:  # review reports it
            return default
        except Exception as error:  # the other exits must still work
            if (name, type(error)) not in self.failed:
                self.failed.add((name, type(error)))
                warn(f"{name} raised {error!r:.200}, which counts as {default} each time")
            return default

    def enter(self, i, signal):
        self.report_exit()
        rate = self.candles["close"][i]
        amount = NOMINAL_STAKE / rate
        tag = text(self.candles.analysis.enter_tags.get(self.candles["time"][i]))
        if "confirm_trade_entry" in self.defined and not self.call(
                "confirm_trade_entry", False, pair=self.strategy.dp.pair, amount=amount, rate=rate, entry_tag=tag,
                side="long", **self.order("entry")):
            return {"want": "keep", "why": "declined by confirm_trade_entry"}

        # The fill is not known yet, so the levels of the first candle are measured from the close.
        trade = self.trade(self.now, rate, amount, tag)
        if reason := self.custom_exit(trade, rate):
            return {"want": "keep", "why": f"custom_exit would sell at once: {reason}"}
        with self.in_advance("custom_stoploss"):
            levels = self.levels(trade, rate, trade.stop_loss, entering=True)
        if levels.get("target", math.inf) <= rate:  # it would prevent the buy
            del levels["target"]
        return {**signal, **levels, "why": tag}

    def hold(self, i, proposed, position):
        analysis = self.candles.analysis
        time = self.candles["time"][i]
        rate = self.candles["close"][i]
        opened = position["opened"] or self.now - position["ticks"] * self.step
        opened -= (opened - time) % self.step
        trade = self.trade(opened, position["entry"], position["quantity"], position["why"])
        trade.adjust_min_max_rates(position["high"], position["low"])
        in_force = max(trade.stop_loss, position["stop"] or 0)
        trade.is_stop_loss_trailing = in_force > trade.stop_loss
        trade.stop_loss = in_force
        self.unconfirmed = None
        if opened <= time and self.stopped_in(i, trade, first=opened == time):
            return {"want": "flat", "why": "trailing_stop_loss"}

        entering = time in analysis.entries
        signal = {"want": "keep"}
        if proposed["want"] == "flat" or "flat_above" in proposed:  # also an exit that taud.py repeats
            signal = self.exit_signal(proposed, trade, rate, text(analysis.exit_tags.get(time)) or "exit_signal")
        elif reason := self.custom_exit(trade, rate):
            signal = {"want": "flat", "why": reason}
        if signal["want"] == "flat":
            return signal
        return {**signal, **self.levels(trade, rate, in_force, entering)}

    def custom_exit(self, trade, rate):
        """Returns the reason of a confirmed custom exit, or None."""
        result = self.call("custom_exit", False, **self.valued(trade, rate))
        reason = text(result) or "custom_exit"
        return reason if result and self.confirms(trade, rate, reason) else None

    def exit_signal(self, proposed, trade, rate, reason):
        if proposed["want"] == "flat":
            return {"want": "flat", "why": reason} if self.confirms(trade, rate, reason) else {"want": "keep"}
        if self.would_confirm(trade, max(rate, self.rate_for(trade, proposed["flat_above"])), reason):
            return proposed
        return {"want": "keep"}

    def stopped_in(self, i, trade, first):
        """Raises the stop by the closed candle's high, and reports whether its close is at or below that stop.

        The low does not count, because it may have come before the high.
        """
        before = trade.stop_loss
        self.move_to(self.now - self.step)
        if first and self.stops_after_fill:
            self.raise_stop(trade, trade.open_rate, after_fill=True)
        self.raise_stop(trade, self.candles["high"][i])
        reached = trade.stop_loss > before and trade.stop_loss >= self.candles["close"][i]
        sold = reached and self.confirms(trade, trade.stop_loss, "trailing_stop_loss")
        self.move_to(self.now + self.step)
        return sold

    def raise_stop(self, trade, rate, after_fill=False):
        strategy = self.strategy
        if "custom_stoploss" not in self.defined and not strategy.trailing_stop:
            return
        distances = [self.call("custom_stoploss", None, after_fill=after_fill, **self.valued(trade, rate))]
        if strategy.trailing_stop:
            started = rate > self.rate_for(trade, strategy.trailing_stop_positive_offset)
            if started and strategy.trailing_stop_positive:
                distances.append(strategy.trailing_stop_positive)
            elif started or not strategy.trailing_only_offset_is_reached:
                distances = [distances[0] or strategy.stoploss]
        for distance in distances:
            if distance and rate * (1 - abs(distance)) > trade.stop_loss:  # which NaN is not
                trade.adjust_stop_loss(rate, distance)

    def levels(self, trade, rate, in_force, entering):
        """Returns the stop and the target for the coming candle."""
        levels = {}
        self.raise_stop(trade, rate)
        if trade.stop_loss > in_force and self.would_confirm(trade, trade.stop_loss, "trailing_stop_loss"):
            levels["stop"] = trade.stop_loss
        target = self.roi_rate(trade, rate, entering)
        if self.owns_roi:
            wanted = target < rate * OUT_OF_REACH and self.would_confirm(trade, max(target, rate), "roi")
            levels["target"] = target if wanted else rate * OUT_OF_REACH
        self.unconfirmed = (trade, self.now, levels.get("target", target))
        return levels

    def roi_rate(self, trade, rate, entering):
        minutes = (self.now - round(trade.open_date_utc.timestamp() * 1000)) // MINUTE
        table = self.strategy.minimal_roi
        roi = table.get(max((age for age in table if int(age) <= minutes), key=int, default=None))
        if roi is None or entering and self.strategy.ignore_roi_if_entry_signal:
            return math.inf
        return max(self.rate_for(trade, roi), rate / OUT_OF_REACH)  # an ROI of -1 is no valid price

    def report_exit(self):
        """Shows confirm_trade_exit a sale at a level, because many classes reset their state there."""
        if self.unconfirmed:
            trade, time, target = self.unconfirmed
            self.unconfirmed = None
            if self.candles.analysis.highs.get(time, 0) >= target:
                self.confirms(trade, target, "roi")
            elif self.candles.analysis.lows.get(time, math.inf) <= trade.stop_loss:
                reason = "trailing_stop_loss" if trade.is_stop_loss_trailing else "stop_loss"
                self.confirms(trade, trade.stop_loss, reason)

    def confirms(self, trade, rate, reason):
        return self.call("confirm_trade_exit", True, trade=trade, amount=trade.amount, rate=rate, exit_reason=reason,
                         sell_reason=reason, **self.order("exit"))

    def would_confirm(self, trade, rate, reason):
        if not self.declines:
            return True
        with self.in_advance("confirm_trade_exit"):
            return self.confirms(trade, rate, reason)

    @contextlib.contextmanager
    def in_advance(self, callback):
        """Undoes what a callback stores in the class's attributes when asked about what may not happen."""
        attributes = vars(self.strategy)
        names = self.state.get(callback, ())
        before = {name: attributes[name] for name in names if name in attributes}
        for name in names:
            value = attributes.get(name, getattr(type(self.strategy), name, None))
            if isinstance(value, (dict, list, set)):
                attributes[name] = clone(value)
        yield
        for name in names:
            attributes.pop(name, None)
        attributes.update(before)

    def order(self, side):
        return {"order_type": self.strategy.order_types[side], "time_in_force": self.strategy.order_time_in_force[side]}

    def valued(self, trade, rate):
        """Returns a callback's arguments at a rate. trade.calc_profit_ratio gives the same, but slowly."""
        return {"trade": trade, "current_rate": rate, "current_profit": round(rate / self.rate_for(trade, 0) - 1, 8)}

    def rate_for(self, trade, profit):
        """Returns the rate at which the trade has this return after both fees."""
        return trade.open_rate * (1 + profit) * (1 + self.fee) / (1 - self.fee)

    def trade(self, opened, rate, amount, tag):
        return copy.copy(new_trade(self.strategy, self.fee, opened, rate, amount, tag))


@functools.lru_cache(maxsize=1)
def new_trade(strategy, fee, opened, rate, amount, tag):
    """Returns freqtrade's own object for a trade whose buy has just filled."""
    from freqtrade import persistence
    from freqtrade.enums import TradingMode

    if hasattr(persistence, "CustomDataWrapper"):
        persistence.CustomDataWrapper.use_db = False
    pair = strategy.dp.pair
    base, _, quote = pair.partition("/")
    trade = persistence.LocalTrade(
        id=opened // MINUTE, pair=pair, base_currency=base, stake_currency=quote, trading_mode=TradingMode.SPOT,
        is_open=True, open_date=date(opened), open_rate=rate, max_rate=rate, min_rate=rate, enter_tag=tag,
        amount=amount, stake_amount=amount * rate, fee_open=fee, fee_close=fee, leverage=1.0)
    trade.orders = [persistence.Order(
        order_id=str(trade.id), ft_pair=pair, ft_order_side="buy", side="buy", status="closed", ft_is_open=False,
        price=rate, average=rate, amount=amount, filled=amount, remaining=0, cost=amount * rate,
        order_date=date(opened), order_filled_date=date(opened))]
    trade.adjust_stop_loss(rate, strategy.stoploss, initial=True)
    return trade


def owns_roi(strategy, source):
    """Reports whether the ROI table is sent as targets, and so is not in the manifest."""
    levels = [roi for _, roi in sorted(strategy.minimal_roi.items())] + [0]
    if source.callbacks and levels != sorted(levels, reverse=True):
        return True  # the manifest would need rules, which sell only at ticks
    return bool(strategy.ignore_roi_if_entry_signal or source.declines_exits())


def state_of(source, callback):
    """Returns the names under which a callback may store something."""
    return [word for word in words(source.reached([callback])) if isinstance(word, str) and word != "config"]


def clone(value):
    """Copies nested containers, but not the frames and other objects in them."""
    if not isinstance(value, (dict, list, set)):
        return value
    result = copy.copy(value)
    if isinstance(value, dict):
        for key, each in value.items():
            result[key] = clone(each)
    return result


def text(tag):
    return tag if isinstance(tag, str) else ""
