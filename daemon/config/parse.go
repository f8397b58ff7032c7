package config

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/taudaemon/taudaemon/daemon/credential"
)

// maxFileBytes bounds what Load and Parse read: a real file has a few KiB, and a ConfigMap holds at
// most 1 MiB.
const maxFileBytes = 1 << 20

// Load reads and parses the file at path. Relative paths in it start at its folder. It does not
// look whether the files that it names are there: CheckFiles does. The settings replace what the
// file says.
func Load(path string, settings ...Setting) (*Config, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("%s: expected a configuration file: %w", path, err)
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("%s: expected a configuration file, found none: %w", path, errors.Unwrap(err))
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: expected a configuration file, found %s", path, kindOf(info))
	}
	src, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%s: expected a readable configuration file: %w", path, errors.Unwrap(err))
	}
	return parse(path, filepath.Dir(absolute), src, settings)
}

// Parse reads src, which came from a file of that name; the name is used in errors, and its folder
// is where relative paths start. The error joins one *Error for everything that is wrong.
func Parse(filename string, src []byte) (*Config, error) {
	return parse(filename, filepath.Dir(filename), src, nil)
}

func parse(name, dir string, src []byte, settings []Setting) (*Config, error) {
	if len(src) > maxFileBytes {
		return nil, &Error{File: name, Expected: fmt.Sprintf("at most %d bytes", maxFileBytes), Found: strconv.Itoa(len(src))}
	}
	document := map[string]any{}
	if err := toml.Unmarshal(src, &document); err != nil {
		return nil, syntaxError(name, err)
	}
	digested := src[:len(src):len(src)]
	for _, s := range settings {
		if err := s.apply(document); err != nil {
			return nil, err
		}
		digested = fmt.Appendf(digested, "\n%s = %v", s.Key, s.Value)
	}
	r := newReader(name, indexLines(src), document)
	var f File
	r.table(reflect.ValueOf(&f).Elem(), "", document)
	r.paperVenue(&f)
	r.useSignal(&f)
	r.followStrategy(&f)
	r.checkEach(&f)
	r.checkVenue(&f)
	r.checkTogether(&f)
	r.checkMode(&f)
	r.checkRetention(&f, dir)
	if err := joinErrors(r.problems); err != nil {
		return nil, err
	}
	digest := sha256.Sum256(digested)
	c := resolve(f, dir)
	c.Digest = hex.EncodeToString(digest[:])
	c.file, c.lines, c.given = name, r.lines, r.given
	return c, nil
}

// syntaxError turns the decoder's error into ours. Its message is kept: it says what was expected
// in TOML's own words.
func syntaxError(name string, err error) error {
	e := &Error{File: name, Expected: "TOML", Found: err.Error()}
	var decode *toml.DecodeError
	if errors.As(err, &decode) {
		line, column := decode.Position()
		e.Line = line
		key := decode.Key()
		// A file that is no configuration may be a secret: only our own tables are named.
		if len(key) > 0 && slices.Contains(tableNames(), key[0]) {
			for _, part := range key {
				e.Key = join(e.Key, part)
			}
		}
		e.Found = fmt.Sprintf("an error at column %d (%s)", column, decode.Error())
	}
	return e
}

// tableNames returns the names of the file's tables.
func tableNames() (names []string) {
	for field := range reflect.TypeFor[File]().Fields() {
		names = append(names, keyOf(field))
	}
	return names
}

// checkEach checks single keys beyond what their tags say.
func (r *reader) checkEach(f *File) {
	if r.good("economics.scale") && !powerOfTen(f.Economics.Scale) {
		r.problem("economics.scale", "a power of ten from 1 to 1000000000", strconv.FormatInt(f.Economics.Scale, 10), "")
	}
	r.checkHours(f.TradingHours)
	if n := f.Notify; n != nil {
		r.checkInserted("notify", n.SecretDir, "url", n.URL, n.Headers)
	}
	names := map[string]string{}
	for i, s := range f.Oracle.Sources {
		at := element("oracle.sources", i)
		if first, taken := names[s.Name]; taken && r.good(join(at, "name")) {
			r.problem(join(at, "name"), "a name of its own", show(s.Name), "it is the name of "+first)
		} else if !taken {
			names[s.Name] = at
		}
		if kinds := givenKinds(s); len(kinds) != 1 {
			r.problem(at, "exactly one of "+strings.Join(SourceKinds(), ", "), foundKinds(kinds), "")
		}
		if s.Replay != nil {
			r.checkReplay(join(at, "replay"), s.Replay)
		}
		if h := s.HTTP; h != nil {
			r.checkInserted(join(at, "http"), h.SecretDir, "url", h.URL, h.Headers)
		}
		if c := s.Chainlink; c != nil {
			r.checkInserted(join(at, "chainlink"), c.SecretDir, "rpc_url", c.RPCURL, nil)
		}
		if u := s.UniswapV2; u != nil {
			r.checkInserted(join(at, "uniswap_v2"), u.SecretDir, "rpc_url", u.RPCURL, nil)
		}
		if s.Pyth != nil && s.Pyth.SecretDir != "" && r.good(at+".pyth.url") && !credential.Private(s.Pyth.URL) {
			r.problem(at+".pyth.url", "an https URL (http on this machine only)", showURL(s.Pyth.URL),
				"the token in secret_dir travels with every request")
		}
	}
}

// SourceKinds returns the kinds of source, by their keys in the file.
func SourceKinds() []string { return allKinds[SourceTable]() }

// allKinds returns the kinds that a table of type T can have, such as http or pyth for a source.
// Each kind is a table inside it.
func allKinds[T any]() (names []string) {
	for field := range reflect.TypeFor[T]().Fields() {
		if isKind(field) {
			names = append(names, keyOf(field))
		}
	}
	return names
}

// givenKinds returns the kinds that a table has. A good table has one.
func givenKinds(table any) (names []string) {
	for field, value := range reflect.ValueOf(table).Fields() {
		if isKind(field) && !value.IsNil() {
			names = append(names, keyOf(field))
		}
	}
	return names
}

func isKind(field reflect.StructField) bool {
	return field.Type.Kind() == reflect.Pointer && field.Type.Elem().Kind() == reflect.Struct
}

func keyOf(field reflect.StructField) string {
	name, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
	return name
}

func foundKinds(kinds []string) string {
	if len(kinds) == 0 {
		return "none"
	}
	return strings.Join(kinds, " and ")
}

func (r *reader) checkReplay(at string, t *ReplayTable) {
	if r.good(join(at, "series"), join(at, "file")) {
		if kinds := count(t.Series != "", t.File != ""); kinds != 1 {
			r.problem(at, "exactly one of series, file", strconv.Itoa(kinds), "")
		}
	}
	if !r.good(join(at, "times"), join(at, "offset"), join(at, "begin_ms")) {
		return
	}
	if t.Times == timesRecorded && t.Offset != 0 {
		r.problem(join(at, "offset"), "0", strconv.FormatInt(t.Offset, 10),
			"it counts ticks, and times is "+t.Times+": begin_ms says when the first row is due")
	}
	if t.Times != timesRecorded && t.BeginMS != 0 {
		r.problem(join(at, "begin_ms"), "0", strconv.FormatInt(t.BeginMS, 10),
			"it is a time, and times is "+t.Times+": offset says which row comes first")
	}
}

// timesRecorded is the choice of replay.times that plays by the clock.
const timesRecorded = "recorded"

func count(conditions ...bool) (n int) {
	for _, c := range conditions {
		if c {
			n++
		}
	}
	return n
}

// checkTogether checks keys against each other, where each of them is good.
func (r *reader) checkTogether(f *File) {
	if sources := int64(len(f.Oracle.Sources)); r.good("oracle.min_quorum", "oracle.sources") {
		found := strconv.FormatInt(f.Oracle.MinQuorum, 10)
		switch {
		case sources == 0 && f.Oracle.MinQuorum > standIns:
			r.problem("oracle.min_quorum", fmt.Sprintf("at most %d, the number of simulated sources that stand in for oracle.sources", standIns),
				found, "")
		case sources > 0 && f.Oracle.MinQuorum > sources:
			r.problem("oracle.min_quorum", fmt.Sprintf("at most %d, the number of oracle.sources", sources), found,
				r.unlessGiven("oracle.min_quorum"))
		}
	}
	r.checkStrategy(f)
	if q := f.Risk.MaxPositionQty; q != nil && r.good("risk.max_position_qty", "economics.trade_qty") && *q < f.Economics.TradeQty {
		r.problem("risk.max_position_qty", fmt.Sprintf("at least %d, economics.trade_qty", f.Economics.TradeQty),
			strconv.FormatInt(int64(*q), 10), "nothing could be bought")
	}
	if r.good("report.interval_ms", "report.lease_duration_ms") && 2*f.Report.IntervalMS > f.Report.LeaseDurationMS {
		r.problem("report.interval_ms", fmt.Sprintf("at most %d, half of report.lease_duration_ms", f.Report.LeaseDurationMS/2),
			strconv.FormatInt(f.Report.IntervalMS, 10), r.unlessGiven("report.interval_ms"))
	}
	r.checkBinary(f)
	if r.good("daemon.tick_period_ms", "report.lease_duration_ms") && 4*f.Daemon.TickPeriodMS > f.Report.LeaseDurationMS {
		r.problem("report.lease_duration_ms", fmt.Sprintf("at least %d, four of daemon.tick_period_ms", 4*f.Daemon.TickPeriodMS),
			strconv.FormatInt(f.Report.LeaseDurationMS, 10), "two tries of an exit must fit into half of it")
	}
}

// checkRetention: nothing may be deleted that is not witnessed elsewhere.
func (r *reader) checkRetention(f *File, dir string) {
	if !r.good("ledger.retention_hours", "ledger.anchor", "paths.ledger_dir") {
		return
	}
	l := &f.Ledger
	switch {
	case l.RetentionHours > 0 && l.Anchor == "":
		r.problem("ledger.anchor", "a file with a checkpoint of this ledger, kept elsewhere", "none",
			"ledger.retention_hours deletes only what it covers")
	case l.RetentionHours == 0 && l.Anchor != "":
		r.problem("ledger.anchor", "ledger.retention_hours of at least 1 beside it", "none", "")
	case l.Anchor != "" && inside(absolute(dir, f.Paths.LedgerDir), absolute(dir, l.Anchor)):
		r.problem("ledger.anchor", "a file outside paths.ledger_dir", show(l.Anchor), "whoever rewrites the ledger would rewrite it too")
	}
}

func absolute(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// inside says that file lies in dir or below it, by their names.
func inside(dir, file string) bool {
	rel, err := filepath.Rel(dir, file)
	return err == nil && rel != ".." && !strings.HasPrefix(rel, "../")
}

func (r *reader) unlessGiven(key string) string {
	if r.given[key] {
		return ""
	}
	return "that is its default"
}
