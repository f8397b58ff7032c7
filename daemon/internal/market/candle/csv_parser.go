package candle

import (
	"fmt"
	"iter"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/datetime"
	"github.com/taudaemon/taudaemon/daemon/sys/numeral"
)

// headRows is how many rows are examined to detect the format.
const headRows = 40

// row is a parsed candle, with its line. A trade is a candle with one price.
type row struct {
	Candle
	line int
}

// table reads the rows of one source.
type table struct {
	*source
	index    int32 // among the reader's tables
	notes    *notes
	evidence *evidence

	columns
	header       []string // nil if there is none
	first, width int      // the line of the first row of data, and the number of fields in a row
	// lone is the column of a file's only number, if no header calls it a price.
	lone         int
	decimalComma bool
	times        datetime.Parser
	// literalMS is set if ts_ms starts near 0, as in synthetic data. No unit is detected then.
	literalMS bool

	notation string
	market   string // the symbol, if the file names it
	sequence sequence
	doubts   timeDoubts
	// The rows go to one of these three, by their kind.
	rows     rows
	trades   aggregator
	recorded []Trade
	// widened counts the candles whose high or low was widened, from line firstWidened on.
	widened, firstWidened int
	// tooWide is the error for the first candle whose open or close lies too far outside its
	// low-high range.
	tooWide error
}

// at returns a field, or "" if the row has none there.
func at(row []string, column int) string {
	if column < 0 || column >= len(row) {
		return ""
	}
	return row[column]
}

// quote returns a field as an error can show it.
func quote(field string) string {
	if len(field) > 40 {
		field = field[:40] + "..."
	}
	return strconv.Quote(field)
}

func blank(row []string) bool {
	return !slices.ContainsFunc(row, func(field string) bool { return field != "" })
}

// body iterates like t.records, but starts at the first row of data.
func (t *table) body() iter.Seq2[int, []string] {
	return func(yield func(int, []string) bool) {
		t.records(func(line int, fields []string) bool { return line < t.first || yield(line, fields) })
	}
}

// detectLayout finds the header, the first row of data and the columns.
func (t *table) detectLayout() error {
	var head [][]string
	var lines []int
	for line, fields := range t.records {
		if !blank(fields) {
			head = append(head, slices.Clone(fields))
			lines = append(lines, line)
		}
		if len(head) == headRows {
			break
		}
	}
	named := slices.IndexFunc(head, func(row []string) bool {
		return len(row) > 1 && newHeader(row).price("close") != none
	})
	start := slices.IndexFunc(head, func(row []string) bool { return len(row) > 1 && isTime(row[0]) })
	t.lone = none
	if named == none && start > 0 {
		t.lone = loneColumn(head[start-1], head[start])
	}
	if t.lone != none {
		named = start - 1
	}
	banner := start
	switch {
	case named != none && (start == none || named < start):
		t.header = head[named]
		banner = named
		start = named + 1
		// yfinance writes two more rows: the ticker of each column, and the name of the index.
		for start < len(head) && (normalize(head[start][0]) == "ticker" ||
			blank(head[start][1:]) && slices.Contains(timeNames, normalize(head[start][0]))) {
			start++
		}
	case start == none && t.failure != nil:
		return t.failure
	case start == none || start > 0 && len(head[start-1]) == len(head[start]):
		// The error does not quote the line, because the file could hold a secret key.
		return refuse(t.name, 1, "expected a header such as time,open,high,low,close,volume, or rows in that order, "+
			"found neither; add or rename the header")
	}
	if start == len(head) {
		if t.failure != nil {
			return t.failure
		}
		return refuse(t.name, 0, "expected at least one row below the header, found none")
	}
	for i, row := range head[:start] {
		if normalize(row[0]) == "ticker" && i != named {
			t.market = at(row, 1)
		} else if i < banner {
			t.notes.count("lines above the table skipped", t.name, lines[i])
		}
	}
	t.columns = columns{kind: candleRows, clock: none, volume: none, symbol: none, adjusted: none, split: none}
	t.first = lines[start]
	if t.header == nil {
		t.width = len(head[start])
		return t.byPosition(t.first, head[start:])
	}
	t.width = len(t.header)
	if err := t.byName(lines[named], head[start:]); err != nil {
		return err
	}
	ms, err := strconv.ParseUint(at(head[start], t.time), 10, 64)
	t.literalMS = t.header[t.time] == "ts_ms" && err == nil && ms < 1e8
	return nil
}

// dumpName matches the names that Binance and freqtrade give files, such as BTCUSDT-1h-2024-01.csv.
var dumpName = regexp.MustCompile(`^([A-Z0-9_]{5,})-\d+(?:[smhdwM]|mo)[-.]`)

func (t *table) read() error {
	for _, detect := range []func() error{t.detectFormat, t.detectLayout} {
		if err := detect(); err != nil {
			return err
		}
	}
	if t.kind == tradeRows && t.trades.intervalMS < 1 {
		return refuse(t.name, 0, "trades need an interval to become candles; set spec.tick.interval")
	}
	if err := t.readRows(); err != nil {
		return err
	}
	if m := dumpName.FindStringSubmatch(path.Base(t.name)); m != nil && t.market == "" {
		t.market = m[1]
	}
	switch n := t.sequence.count; {
	case t.header == nil && 20*t.widened > n:
		return t.wrongOrder(t.firstWidened)
	case n >= 10 && 2*t.widened > n:
		return refuse(t.name, t.firstWidened, "open or close is outside low to high in %d of %d rows; "+
			"check the columns' names, and that all or none of the prices are adjusted", t.widened, n)
	}
	return t.tooWide
}

func (t *table) readRows() error {
	// Between commas, a number can have a decimal comma only within quotation marks.
	mayHaveCommas := func() bool { return t.separator != ',' || t.quoted }
	notationKnown := mayHaveCommas()
	if notationKnown {
		if err := t.detectNotation(); err != nil {
			return err
		}
	}
	if err := t.detectDayOrder(); err != nil {
		return err
	}
	t.notes.add(t.describe())
	for line, fields := range t.body() {
		if !notationKnown && mayHaveCommas() {
			notationKnown = true
			if err := t.detectNotation(); err != nil {
				return err
			}
		}
		if err := t.readRow(line, fields); err != nil {
			return err
		}
	}
	if t.failure != nil {
		return t.failure
	}
	return t.checkTimes()
}

func (t *table) wrongOrder(line int) error {
	return refuse(t.name, line, "the columns do not behave like time,open,high,low,close; "+
		"add a header that names them, such as time,low,high,open,close,volume for Coinbase")
}

func (t *table) timeText(fields []string) string {
	if t.clock == none {
		return at(fields, t.time)
	}
	clock := at(fields, t.clock)
	if digits, rest := numeral.CutDigits(clock); rest == "" && len(digits)%2 == 1 { // 930 is 09:30
		clock = "0" + clock
	}
	return at(fields, t.time) + " " + clock
}

func (t *table) readRow(line int, fields []string) error {
	empty := 0
	for _, column := range t.prices {
		if missing(at(fields, column)) {
			empty++
		}
	}
	skipped := ""
	switch {
	case blank(fields):
		skipped = "empty rows skipped"
	case slices.Equal(fields, t.header):
		skipped = "repeated headers skipped"
	case len(fields) < t.width && (t.header == nil || !blank(t.header[len(fields):])), len(fields) > t.width &&
		!blank(fields[t.width:]):
		return refuse(t.name, line, "expected %d fields, found %d; fix or delete the line", t.width, len(fields))
	case empty == len(t.prices):
		skipped = "empty rows skipped"
	case empty > 0:
		skipped = "rows with a missing price skipped"
	case t.lone != none && t.sequence.count == 0 && strings.Trim(fields[t.lone], "0.,") == "":
		// Etherscan and blockchain.com write 0 for the days before a coin was traded.
		skipped = "rows before the first price skipped"
	}
	if skipped != "" {
		t.notes.count(skipped, t.name, line)
		return nil
	}
	r := row{line: line}
	var err error
	when := t.timeText(fields)
	r.MS, err = t.readTime(line, when)
	if err != nil {
		return err
	}
	if r.MS < 0 {
		t.notes.count("rows before 1970 skipped", t.name, line)
		return nil
	}
	if symbol := at(fields, t.symbol); t.market == "" {
		t.market = symbol
	} else if symbol != "" && symbol != t.market {
		return refuse(t.name, line, "expected one symbol, found %s and %s; export one symbol per file",
			quote(t.market), quote(symbol))
	}
	if err := t.readPrices(&r, fields); err != nil {
		return err
	}
	volume, err := t.readVolume(line, at(fields, t.volume))
	if err != nil {
		return err
	}
	if err := t.readAdjustment(line, &r.Candle, fields); err != nil {
		return err
	}
	if side := fields[len(fields)-1]; t.kind == recordedRows && side != "buy" && side != "sell" {
		return refuse(t.name, line, "taker_side: expected buy or sell, found %s", quote(side))
	}
	t.observeTime(line, when, r.MS)
	t.keep(&r, volume)
	return nil
}

// keep stores a row. A trade only updates its candle, unless it is a recorded one.
func (t *table) keep(r *row, volume decimal) {
	if t.sequence.count == 0 {
		t.reserve()
	}
	t.sequence.add(r.MS, r.line)
	switch t.kind {
	case tradeRows:
		t.trades.add(r.MS, r.Close, volume)
	case recordedRows:
		t.recorded = append(t.recorded, Trade{MS: r.MS, Price: r.Close, Quantity: volume.volume().Clamped()})
	case candleRows:
		r.Volume = volume.volume()
		t.rows.candles = append(t.rows.candles, r.Candle)
		t.rows.origins = append(t.rows.origins, origin{t.index, int32(r.line)})
	}
}

func (t *table) reserve() {
	switch t.kind {
	case tradeRows:
		t.trades.byOpen = map[int64]*bucket{}
	case recordedRows:
		t.recorded = make([]Trade, 0, t.expectedRows)
	case candleRows:
		t.rows = rows{make([]Candle, 0, t.expectedRows), make([]origin, 0, t.expectedRows)}
	}
}

func (t *table) readTime(line int, field string) (int64, error) {
	var s datetime.Stamp
	var ok bool
	if t.literalMS {
		ms, err := strconv.ParseInt(field, 10, 64)
		s = datetime.Stamp{MS: ms, Notation: "Unix milliseconds"}
		ok = err == nil && ms < datetime.LastMS
	} else {
		s, ok = t.times.Parse(field)
	}
	if !ok && scientific.MatchString(field) {
		return 0, t.roundedTimes(line, field)
	}
	if !ok {
		return 0, refuse(t.name, line,
			"time: expected a Unix time or a date such as 2024-01-31 17:00:00+01:00, found %s; fix or delete the line",
			quote(field))
	}
	if s.Notation != t.notation {
		t.notation = s.Notation
		t.notes.add("times are " + s.Notation)
	}
	// A jump of a month against the rows' direction suggests a misread date format. Check now,
	// because sorting would hide it.
	if seen := &t.sequence; t.times.Order != datetime.UnknownOrder && seen.count > 1 {
		const month = 27 * 24 * 3600 * 1000
		step := s.MS - seen.lastMS
		before := seen.lastMS - seen.firstMS
		if step < -month && before > 0 || step > month && before < 0 {
			return 0, refuse(t.name, line,
				"time: %s is out of order, so day, month and year may be misread; write dates as 2024-01-31",
				quote(field))
		}
	}
	return s.MS, nil
}

func (t *table) readPrices(r *row, fields []string) error {
	var prices [4]fixed.Value
	rounded := false
	for i, column := range t.prices {
		if i > 0 && column == t.prices[0] {
			prices[i] = prices[0]
			continue
		}
		d, ok := t.number(fields[column])
		price, fits := d.rounded()
		expected := ""
		switch {
		case !ok || d == decimal{}:
			expected = "a price above 0, found %s; fix or delete the line"
		case !fits:
			expected = "a price below 9 billion, found %s; check the columns, or quote the price in a larger unit"
		case d.distorted(price):
			expected = "a price that nine decimals can hold, found %s; " +
				"multiply all prices by 1,000,000 and divide the volumes by it"
		}
		if expected != "" {
			name := priceNames[i]
			if t.prices[0] == t.prices[3] {
				name = "price"
			}
			return refuse(t.name, r.line, "%s: expected %s", name, fmt.Sprintf(expected, quote(fields[column])))
		}
		prices[i] = price
		rounded = rounded || len(d.fraction) > fixed.Digits
	}
	if rounded {
		t.notes.count("rows with prices rounded to nine decimals", t.name, r.line)
	}
	r.Open = prices[0]
	r.High = prices[1]
	r.Low = prices[2]
	r.Close = prices[3]
	high := max(r.High, r.Open, r.Close)
	low := min(r.Low, r.Open, r.Close)
	switch {
	case r.Low > r.High && t.header == nil:
		return t.wrongOrder(r.line)
	case r.Low > r.High:
		return refuse(t.name, r.line, "low: expected at most the high of %s, found %s; fix or delete the line",
			r.High, r.Low)
	case high != r.High || low != r.Low:
		t.widen(r, high, low)
	}
	return nil
}

// widen makes a candle's high and low include its open and close.
func (t *table) widen(r *row, high, low fixed.Value) {
	d := QualityWarning{Widened, r.MS, high, r.High}
	if ratio(r.Low, low) > ratio(high, r.High) {
		d.Price = low
		d.Reference = r.Low
	}
	switch by := apart(float64(d.Price), float64(d.Reference)); {
	case by > maxWidening && t.tooWide == nil:
		t.tooWide = refuse(t.name, r.line,
			"expected open and close within 5 %% of the low of %s to the high of %s, found %s; fix or delete the line",
			r.Low, r.High, d.Price)
	case by > suspiciousWidening:
		t.evidence.warnings = append(t.evidence.warnings, d)
	}
	r.High = high
	r.Low = low
	t.widened++
	if t.widened == 1 {
		t.firstWidened = r.line
	}
	t.notes.count("candles whose high or low was widened to include open and close", t.name, r.line)
}

func (t *table) readVolume(line int, field string) (decimal, error) {
	if missing(field) {
		if t.volume != none {
			t.notes.count("missing volumes read as 0", t.name, line)
		}
		return decimal{}, nil
	}
	d, ok := t.number(field)
	if !ok {
		return d, refuse(t.name, line, "volume: expected an amount of at least 0, found %s; fix or delete the line",
			quote(field))
	}
	return d, nil
}
