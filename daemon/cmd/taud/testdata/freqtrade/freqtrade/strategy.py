class IStrategy:
    startup_candle_count = exit_profit_offset = 0
    can_short = use_custom_stoploss = exit_profit_only = trailing_stop = trailing_only_offset_is_reached = False
    use_exit_signal = True
    ignore_roi_if_entry_signal = False
    minimal_roi = {}
    order_types = order_time_in_force = {"entry": "", "exit": ""}
    a_future_setting = False

    def informative_pairs(self):
        return []

    def ft_bot_start(self):
        pass

    custom_stoploss = leverage = a_future_callback = ft_bot_start
    custom_exit = confirm_trade_entry = confirm_trade_exit = populate_entry_trend = ft_bot_start

    def min_roi_reached_entry(self, minutes):
        """Knows only a table of one row."""
        return 0, self.minimal_roi.get("0")

    def advise_indicators(self, frame, metadata):
        return frame

    def ft_advise_signals(self, frame, metadata):
        return self.populate_entry_trend(frame, metadata)
