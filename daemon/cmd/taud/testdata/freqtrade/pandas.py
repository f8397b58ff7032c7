"""A stand-in for the few names of pandas that taud_freqtrade.py calls."""


class Series(list):
    def __init__(self, values, **_):
        super().__init__(values)

    @property
    def is_monotonic_increasing(self):
        return self == sorted(self)

    def eq(self, value):
        return Series(None if each is None else each == value for each in self)

    def fillna(self, value):
        return Series(value if each is None else each for each in self)

    @property
    def values(self):
        return self

    def astype(self, _):
        return self

    def tolist(self):
        return list(self)


to_datetime = Series


class DataFrame(dict):
    def __setitem__(self, name, values):
        super().__setitem__(name, Series(values))

    def __len__(self):
        return len(self["close"])

    def copy(self):
        return DataFrame(self)

    @property
    def iloc(self):
        return Positions(self)


class Positions:
    def __init__(self, frame):
        self.frame = frame

    def __getitem__(self, key):
        """Takes a slice of the rows, or [:, column]."""
        if isinstance(key, tuple):
            return list(self.frame.values())[key[1]]
        return DataFrame({name: Series(values[key]) for name, values in self.frame.items()})
