package candle

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/numeral"
)

// missing reports whether a field is one of the usual spellings of no value.
func missing(field string) bool {
	if field != "" && numeral.IsDigit(field[0]) {
		return false
	}
	switch strings.ToLower(field) {
	case "", "null", "nan", "na", "n/a", "#n/a", "none", "-", ".":
		return true
	}
	return false
}

// decimal is a number of at least 0, without leading and trailing zeros.
type decimal struct{ whole, fraction string }

// parseDecimal reads digits with an optional point and exponent.
func parseDecimal(s string) (d decimal, ok bool) {
	d.whole, d.fraction, ok = numeral.Split(s)
	return d, ok
}

// volume returns a copy of the digits, so that a candle does not keep its row's text in memory.
func (d decimal) volume() Volume {
	if d.whole == "" {
		d.whole = "0"
	}
	if d.fraction == "" {
		return Volume(strings.Clone(d.whole))
	}
	return Volume(d.whole + "." + d.fraction)
}

// unitsOfDigit is the worth of a digit in a fixed.Value, by its place after the point.
var unitsOfDigit = [fixed.Digits + 1]uint64{1e9, 1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1}

// rounded returns the nearest Value, or false if d is too large.
func (d decimal) rounded() (fixed.Value, bool) {
	if len(d.whole) > 10 {
		return 0, false
	}
	fraction := d.fraction[:min(len(d.fraction), fixed.Digits)]
	units := numeral.Value(d.whole)*unitsOfDigit[0] + numeral.Value(fraction)*unitsOfDigit[len(fraction)]
	if len(d.fraction) > fixed.Digits && d.fraction[fixed.Digits] >= '5' {
		units++
	}
	return fixed.Value(units), units <= math.MaxInt64
}

// distorted reports whether rounding d to v moved it by more than 0.1 %.
func (d decimal) distorted(v fixed.Value) bool {
	if v > 500 { // half a unit is less than that
		return false
	}
	exact, _ := strconv.ParseFloat("0."+d.fraction+"e9", 64)
	return math.Abs(exact-float64(v)) > exact/1000
}

// groupMarks separate thousands in either notation: spaces as in France, and apostrophes as in Switzerland.
const groupMarks = " \u00a0\u202f'’"

// withPoint matches a number that has a decimal point, and withComma one that has a decimal comma. Both
// allow thousands separators, so both match 1,234.
var (
	withPoint, fromPoint = notation(".", ",")
	withComma, fromComma = notation(",", ".")
)

// notation returns the pattern of the numbers with these separators, and what rewrites them for parseDecimal.
func notation(decimals, thousands string) (*regexp.Regexp, *strings.Replacer) {
	whole := `\d*|[1-9]\d{0,2}(([` + thousands + `]\d{3})+|([` + groupMarks + `]\d{3})+)`
	pairs := []string{decimals, ".", "K", "e3", "M", "e6", "B", "e9"}
	for _, mark := range "$" + thousands + groupMarks {
		pairs = append(pairs, string(mark), "")
	}
	return regexp.MustCompile(`^\$?(` + whole + `)([` + decimals + `]\d*)?([eE][-+]?\d+|[KMB])?$`),
		strings.NewReplacer(pairs...)
}

// number reads a field in the table's notation.
func (t *table) number(field string) (decimal, bool) {
	if t.decimalComma {
		if !strings.Contains(field, ".") {
			if d, ok := parseDecimal(strings.Replace(field, ",", ".", 1)); ok {
				return d, true
			}
		}
		d, ok := parseDecimal(fromComma.Replace(field))
		return d, ok && withComma.MatchString(field)
	}
	if d, ok := parseDecimal(field); ok {
		return d, true
	}
	d, ok := parseDecimal(fromPoint.Replace(field))
	return d, ok && withPoint.MatchString(field)
}

// detectNotation finds the first number that can only be read in one notation.
func (t *table) detectNotation() error {
	// A spreadsheet that groups thousands with points separates fields with something other than commas.
	// So does MetaTrader, but it groups nothing, and quotes the yen with three decimals.
	marks := ".,"
	if t.separator == ',' || slices.Contains(t.header, "<CLOSE>") {
		marks = ","
	}
	ambiguous := ""
	ambiguousLine := 0
	for line, row := range t.body() {
		for _, column := range append(t.prices[:], t.volume) {
			field := at(row, column)
			if !strings.ContainsAny(field, ".,") {
				continue
			}
			point := withPoint.MatchString(field)
			comma := withComma.MatchString(field)
			if point != comma {
				t.decimalComma = comma
				if comma {
					t.notes.add("numbers have a decimal comma")
				}
				return nil
			}
			if point && ambiguous == "" && strings.ContainsAny(field, marks) {
				ambiguous = field
				ambiguousLine = line
			}
		}
	}
	switch {
	case strings.Contains(ambiguous, ","):
		return refuse(t.name, ambiguousLine,
			"the comma in %s may mark decimals or thousands; export numbers with a decimal point and no grouping",
			quote(ambiguous))
	case ambiguous != "":
		return refuse(t.name, ambiguousLine, "the point in %s may mark decimals or thousands; "+
			"export numbers without grouping, and separate the fields with commas", quote(ambiguous))
	}
	return nil
}
