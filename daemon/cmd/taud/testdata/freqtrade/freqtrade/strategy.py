from types import SimpleNamespace


def IntParameter(low, high, *, default, space):
    return SimpleNamespace(value=default)


def informative(timeframe, *, exchange=None):
    def decorate(method):
        method._ft_informative = (timeframe, exchange)
        return method
    return decorate


class IStrategy:
    startup_candle_count = exit_profit_offset = 0
    can_short = use_custom_stoploss = exit_profit_only = trailing_stop = trailing_only_offset_is_reached = False
    use_exit_signal = True
    ignore_roi_if_entry_signal = use_custom_roi = False
    minimal_roi = {}
    order_types = order_time_in_force = {"entry": "", "exit": ""}
    a_future_setting = False

    def informative_pairs(self):
        return []

    def ft_bot_start(self):
        pass

    custom_stoploss = custom_roi = bot_loop_start = leverage = a_future_callback = ft_bot_start
    custom_exit = confirm_trade_entry = confirm_trade_exit = populate_entry_trend = ft_bot_start

    def analyze_ticker(self, frame, metadata):
        for method in vars(type(self)).values():
            if hasattr(method, "_ft_informative"):
                merge(self, frame, metadata, method)
        frame = self.populate_indicators(frame, metadata)
        return self.populate_exit_trend(self.populate_entry_trend(frame, metadata), metadata)


def merge(strategy, frame, metadata, method):
    """Knows only timeframes in hours."""
    timeframe, exchange = method._ft_informative
    strategy.dp._market(metadata["pair"], exchange)
    slow = method(strategy, strategy.dp._get_pair_dataframe(metadata["pair"], timeframe, "spot", exchange), metadata)
    delay = (int(timeframe[:-1]) - int(strategy.timeframe[:-1])) * 3_600_000
    for name, values in slow.items():
        closed = {date + delay: value for date, value in zip(slow["date"], values)}
        column = [None]
        for date in frame["date"]:
            column.append(closed.get(date, column[-1]))
        frame[f"{name}_{timeframe}"] = column[1:]
