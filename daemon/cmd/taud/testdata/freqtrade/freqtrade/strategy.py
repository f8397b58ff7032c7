class IStrategy:
    startup_candle_count = exit_profit_offset = 0
    can_short = use_custom_stoploss = exit_profit_only = trailing_stop = trailing_only_offset_is_reached = False
    use_exit_signal = True
    order_types = None
    a_future_setting = False

    def informative_pairs(self):
        return []

    def ft_bot_start(self):
        pass

    custom_stoploss = leverage = a_future_callback = ft_bot_start

    def advise_indicators(self, frame, metadata):
        return frame

    def ft_advise_signals(self, frame, metadata):
        return self.populate_entry_trend(frame, metadata)
