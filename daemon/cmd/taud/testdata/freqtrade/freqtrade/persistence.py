from types import SimpleNamespace

Order = SimpleNamespace


class LocalTrade(SimpleNamespace):
    is_stop_loss_trailing = False

    @property
    def open_date_utc(self):
        return self.open_date

    def adjust_stop_loss(self, rate, distance, **_):
        self.stop_loss = rate - rate * abs(distance)

    def adjust_min_max_rates(self, high, low):
        vars(self).update(max_rate=high, min_rate=low)
