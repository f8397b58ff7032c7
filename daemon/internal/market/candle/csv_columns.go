package candle

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/sys/numeral"
)

// none is the index of a column that the file lacks.
const none = -1

const onlyCloses = "no open, high and low columns: orders and stops see only closes"

// kind is what a row holds.
type kind string

const (
	candleRows kind = "candles"
	tradeRows  kind = "trades"
	// recordedRows are trades in taud's own format, which are not aggregated.
	recordedRows kind = "recorded trades"
)

// columns are the indexes of a table's fields.
type columns struct {
	kind kind
	// clock is a time of day that completes the date in time.
	time, clock int
	// prices are open, high, low and close. They are the same column if a row has one price.
	prices         [4]int
	volume, symbol int
	// adjusted is the column of the close adjusted for splits and dividends, if the file also has a
	// plain close.
	adjusted, split int
}

var (
	priceNames = [4]string{"open", "high", "low", "close"}
	// timeNames are in order of preference. A Unix time leaves no doubt about the zone.
	timeNames = []string{
		"tsms", "opentime", "timeopen", "unix", "unixtimestamp", "unixtime", "timestamp", "datetime", "date", "time",
		"timeperiodstart", "starttime", "gmttime", "localtime", "timeutc", "dateutc", "tradedate", "transacttime",
		"dtyyyymmdd", "ts", "t", "day",
	}
	volumeNames = []string{"volume", "vol", "basevolume", "realvolume", "v", "quantity", "qty", "size"}
	tickNames   = []string{"tickvol", "tickvolume"}
	symbolNames = []string{"symbol", "ticker", "pair", "instrument", "market", "tic", "code", "name"}
)

// normalize reduces "<OPEN>", "Open_Time", "AAPL.Open" and "1. open" to open, opentime, open and open.
func normalize(name string) string {
	name = strings.ToLower(name)
	if number, rest := numeral.CutDigits(name); number != "" && strings.HasPrefix(rest, ". ") { // Alpha Vantage
		name = rest[2:]
	}
	prefix, last, _ := strings.Cut(name, ".")
	if prefix != "adj" && (last == "volume" || last == "adjusted" || slices.Contains(priceNames[:], last)) {
		return last
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, name)
}

// header holds normalized column names.
type header []string

func newHeader(row []string) (h header) {
	for _, name := range row {
		h = append(h, normalize(name))
	}
	return h
}

// find returns the column of the first name that h has.
func (h header) find(names ...string) int {
	for _, name := range names {
		if i := slices.Index(h, name); i != none {
			return i
		}
	}
	return none
}

func (h header) price(name string) int {
	names := []string{name, name + "price", "price" + name}
	if h.find("o") != none && h.find("h") != none {
		names = append(names, name[:1])
	}
	if name == "close" {
		names = append(names, "closelast", "last", "price", "adjclose")
	}
	return h.find(names...)
}

// loneColumn returns the column of the only value in a row that begins with a time, as in the files
// of FRED and Etherscan. It returns none if the line above is no header, or names something else than a price.
func loneColumn(above, row []string) int {
	if len(above) != len(row) {
		return none
	}
	lone := none
	for i, name := range newHeader(above) {
		switch {
		case i == 0, name == "" && row[i] == "", slices.Contains(timeNames, name), slices.Contains(symbolNames, name):
		case lone != none, !strings.ContainsFunc(name, unicode.IsLetter), strings.Contains(name, "volume"),
			slices.Contains(volumeNames, name), slices.Contains(priceNames[:], name):
			return none
		default:
			lone = i
		}
	}
	return lone
}

// byName finds the columns by the header, which is on the given line. sample has the first rows.
func (t *table) byName(line int, sample [][]string) error {
	h := newHeader(t.header)
	if t.lone != none {
		h[t.lone] = "close"
	}
	t.time = h.find(timeNames...)
	t.symbol = h.find(symbolNames...)
	first := sample[0]
	date := h.find("date", "dtyyyymmdd", "day")
	clock := h.find("time", "timestamp")
	switch {
	case date != none && clock != none && !isTime(at(first, clock)) && at(first, clock) != "":
		t.time = date
		t.clock = clock
	case date != none && strings.Contains(at(first, t.time), "E+"): // a spreadsheet has rounded the Unix times
		t.time = date
	case t.time == date && clock != none && isTime(at(first, clock)):
		t.time = clock
	case t.time == none && !strings.Contains(h[0], "close") && h.price("open") != 0 && isTime(at(first, 0)):
		// pandas writes the time as its index, in the first column.
		t.time = 0
	case t.time == none:
		return refuse(t.name, line,
			"expected a column with the candle's open time, found none; name it time, date or timestamp")
	}
	found := 0
	for i, name := range priceNames {
		column := h.price(name)
		if t.prices[i] = column; column == none {
			continue
		}
		found++
		if slices.Contains(h[column+1:], h[column]) {
			return refuse(t.name, line, "expected one column %s, found several; export one symbol per file", name)
		}
	}
	t.volume = t.volumeColumn(h, sample)
	switch last := t.prices[3]; {
	case found == 1 && h[last] == "price" && h[t.time] != "date" && (t.volume != none || h.find("amount") != none):
		t.kind = tradeRows
		t.prices = [4]int{last, last, last, last}
		if t.volume == none {
			t.volume = h.find("amount")
		}
		if slices.Equal(h, header{"tsms", "price", "quantity", "takerside"}) {
			t.kind = recordedRows
		}
	case found == 1 && !slices.ContainsFunc(h, func(name string) bool { return strings.Contains(name, "high") }):
		t.prices = [4]int{last, last, last, last}
		t.notes.add(onlyCloses)
	case found < 4:
		return refuse(t.name, line, "expected a column %s, found none; name the columns open, high, low and close",
			priceNames[slices.Index(t.prices[:], none)])
	}
	if adjusted := h.find(adjustedNames...); adjusted != t.prices[3] && t.kind == candleRows {
		t.adjusted = adjusted
		t.split = h.find(splitNames...)
	}
	t.evidence.adjustedClose = t.evidence.adjustedClose || t.adjusted != none
	t.evidence.splitColumn = t.evidence.splitColumn || t.split != none
	return nil
}

func (t *table) volumeColumn(h header, sample [][]string) int {
	column := h.find(volumeNames...)
	// For currencies, MetaTrader's real volume is always 0, so use its tick volume instead.
	traded := func(row []string) bool { return strings.Trim(at(row, column), "0.") != "" }
	if ticks := h.find(tickNames...); ticks != none && !slices.ContainsFunc(sample, traded) {
		t.evidence.tickVolume = true
		return ticks
	}
	if column != none {
		return column
	}
	// CryptoDataDownload has Volume BTC and Volume USDT, in either order. The symbol starts with the base.
	symbol := normalize(at(sample[0], t.symbol))
	for i, name := range h {
		if asset, ok := strings.CutPrefix(name, "volume"); ok && (column == none || strings.HasPrefix(symbol, asset)) {
			column = i
		}
	}
	return column
}

// byPosition finds the columns of a file without a header, whose first row is on the given line.
func (t *table) byPosition(line int, sample [][]string) error {
	first := sample[0]
	next := 1
	if strings.Contains(at(first, 1), ":") { // MetaTrader 4
		t.clock = 1
		next = 2
		t.evidence.tickVolume = true
	}
	t.evidence.headerless = true
	switch left := len(first) - next; {
	case left == 6 && (first[3] == "buy" || first[3] == "sell"): // freqtrade: time, ID, type, side, price, amount, cost
		t.kind = tradeRows
		t.prices = [4]int{4, 4, 4, 4}
		t.volume = 5
		return nil
	case left == 2 || at(first, next+2) == "b" || at(first, next+2) == "s": // Kraken
		t.kind = tradeRows
		t.prices = [4]int{next, next, next, next}
		t.volume = next + 1
		return nil
	case left == 1:
		t.lone = next
		t.prices = [4]int{next, next, next, next}
		t.notes.add(onlyCloses)
		return nil
	case left < 4:
		return refuse(t.name, line,
			"expected time,open,high,low,close,volume or time,price,quantity, found %d fields; add a header",
			len(first))
	case left > 4:
		t.volume = next + 4
	}
	t.prices = [4]int{next, next + 1, next + 2, next + 3}
	// Kraken's API has the average price where others have the volume.
	outside := func(row []string) bool {
		value := func(column int) Volume { d, _ := parseDecimal(at(row, column)); return d.volume() }
		v := value(next + 4).Clamped()
		return v < value(next+2).Clamped() && value(next+5) != "0" || v > value(next+1).Clamped()
	}
	if len(first) == next+7 && !slices.ContainsFunc(sample, outside) {
		t.volume++
	}
	return nil
}

// describe returns the note that names the columns in use.
func (t *table) describe() string {
	name := func(column int) string {
		switch {
		case column == none:
			return "none"
		case t.header == nil || t.header[column] == "":
			return fmt.Sprint("column ", column+1)
		}
		return quote(t.header[column])
	}
	format := "CSV"
	when := name(t.time)
	if t.json {
		format = "JSON"
	}
	if t.header == nil {
		format += " without a header"
	}
	if t.clock != none {
		when += " and " + name(t.clock)
	}
	price := "close"
	if t.kind != candleRows {
		price = "price"
	}
	return fmt.Sprintf("%s in %s: time is %s, %s is %s, volume is %s",
		t.kind, format, when, price, name(t.prices[3]), name(t.volume))
}
