package candle

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

const (
	// headBytes is how much of a file is examined to detect its format.
	headBytes = 64 << 10
	// maxRowBytes bounds a row, which would otherwise take the whole file after a quote left open.
	maxRowBytes = 1 << 20
)

// source is the content of a file, or of an entry of an archive. It is read as a stream, from the
// start for each pass, so that its size costs no memory.
type source struct {
	name string
	open func() (io.Reader, error)
	// size is the expected number of bytes, limit the most that this source may have, and budget the
	// most that it and all later ones may have. used is the most that a pass has read.
	size, limit, budget, used int64
	packed                    bool

	json, endsWithCR bool
	separator        rune
	expectedRows     int
	// quoted is set as soon as a pass has read ahead to a quotation mark.
	quoted bool
	// failure is what ended a pass over the records early.
	failure error
}

// readerFunc is a function that is an io.Reader.
type readerFunc func(p []byte) (int, error)

// Read calls f.
func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// content returns the source's bytes, up to its limit.
func (s *source) content() io.Reader {
	in, err := s.open()
	if err != nil {
		return readerFunc(func([]byte) (int, error) { return 0, damaged(s.name, err) })
	}
	var total int64
	return readerFunc(func(p []byte) (int, error) {
		n, err := in.Read(p)
		total += int64(n)
		s.used = max(s.used, total)
		switch {
		case total > s.limit:
			return 0, refuse(s.name, 0, "%s", overLimit(total, s.budget))
		case err == nil || errors.Is(err, io.EOF):
			return n, err
		case s.packed:
			return n, damaged(s.name, err)
		}
		return n, refuse(s.name, 0, "%v", err)
	})
}

// text returns the source's text, in which each line ends with a line feed. It counts the bytes that
// it reads in pending, which the caller resets after each row.
func (s *source) text(pending *int) io.Reader {
	in := usertext.NewReader(bufio.NewReaderSize(s.content(), headBytes))
	return readerFunc(func(p []byte) (int, error) {
		n, err := in.Read(p[:min(len(p), headBytes)])
		text := p[:n]
		*pending += n
		switch {
		case bytes.IndexByte(text, 0) >= 0:
			return 0, s.notText()
		case *pending > maxRowBytes:
			return 0, refuse(s.name, 0, "expected rows of at most 1 MiB, found a longer one; "+
				"check for a quotation mark that is not closed, and that the file holds prices")
		}
		s.quoted = s.quoted || bytes.IndexByte(text, '"') >= 0
		if s.endsWithCR {
			copy(text, bytes.ReplaceAll(text, []byte("\r"), []byte("\n")))
		}
		return n, err
	})
}

func (s *source) notText() error {
	return refuse(s.name, 0, "expected CSV or JSON, plain or in a zip or gzip file, found binary data or "+
		"UTF-16 without a byte order mark; unpack it, or export it as CSV in UTF-8")
}

// detectFormat examines the start of the source.
func (s *source) detectFormat() error {
	raw, err := io.ReadAll(io.LimitReader(s.content(), headBytes))
	if err != nil {
		return err
	}
	for _, format := range []struct{ magic, name string }{
		{"PAR1", "Parquet"}, {"ARROW1", "Feather"}, {"FEA1", "Feather"},
	} {
		if bytes.HasPrefix(raw, []byte(format.magic)) {
			return refuse(s.name, 0, "%s is not supported; convert it with pandas and pyarrow:\n"+
				`  python3 -c 'import sys, pandas; pandas.read_%s(sys.argv[1]).to_csv(sys.argv[2])' %s %s`,
				format.name, strings.ToLower(format.name), suggest.Quote(s.name), suggest.Quote(s.name+".csv"))
		}
	}
	decoded, err := io.ReadAll(usertext.NewReader(bytes.NewReader(raw)))
	head := string(decoded)
	if err != nil || strings.Contains(head, "\x00") {
		return s.notText()
	}
	s.endsWithCR = !strings.Contains(head, "\n")
	if s.endsWithCR {
		head = strings.ReplaceAll(head, "\r", "\n")
	}
	head = strings.TrimSpace(head)
	s.json = strings.HasPrefix(head, "[") || strings.HasPrefix(head, "{")
	s.separator = ','
	rows := strings.Count(head, "],") + strings.Count(head, "},")
	if !s.json {
		s.separator = detectSeparator(head)
		rows = strings.Count(head, "\n")
	}
	// Later rows may be shorter. Room that stays unused costs less than moving all rows to make more.
	s.expectedRows = int(min(int64(rows+1)*s.size/int64(len(raw)+1)*5/4, s.size/16))
	return nil
}

// detectSeparator examines a line late in the first headRows, because the file may start with a
// free-text banner. Comma is the last choice, because it also occurs within fields.
func detectSeparator(head string) rune {
	lines := strings.SplitN(head, "\n", headRows+1)
	line := strings.TrimSpace(lines[min(len(lines), headRows)*3/4])
	if i := strings.IndexAny(line, "\t;|"); i >= 0 && line[max(i-1, 0)] != ',' {
		return rune(line[i])
	}
	return ','
}

// records yields each row's line and fields, and sets s.failure if it can't reach the end. The slice
// is valid until the next row.
func (s *source) records(yield func(int, []string) bool) {
	read := s.csvRecords
	if s.json {
		read = s.jsonRecords
	}
	pending := 0
	err := read(s.text(&pending), func(line int, fields []string) bool {
		pending = 0
		for i, field := range fields {
			fields[i] = strings.TrimSpace(field)
		}
		return len(fields) == 1 && fields[0] == "" || yield(line, fields)
	})
	if refusal, ok := errors.AsType[*FileError](err); ok {
		s.failure = refusal
	} else if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
		s.failure = refuse(s.name, syntax.StartLine,
			"expected a line of CSV, found an error at column %d (%v); fix or delete the line",
			syntax.Column, syntax.Err)
	} else if err != nil {
		s.failure = refuse(s.name, 0, "expected a complete JSON array of rows, such as "+
			"[[time, open, high, low, close, volume], ...]; export it so, or as CSV")
	}
}

func (s *source) csvRecords(text io.Reader, yield func(int, []string) bool) error {
	var r *csv.Reader
	r = csv.NewReader(readerFunc(func(p []byte) (int, error) {
		n, err := text.Read(p)
		// This slow option matters only before a quotation mark, because records trims all fields.
		r.TrimLeadingSpace = s.quoted && s.separator != '\t'
		return n, err
	}))
	r.Comma = s.separator
	r.FieldsPerRecord = -1
	r.ReuseRecord = true
	for {
		fields, err := r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if line, _ := r.FieldPos(0); !yield(line, fields) {
			return nil
		}
	}
}

var errNoRows = errors.New("not an array of rows")

// jsonRecords reads an array of arrays, or of objects. The first object's names become the header.
func (*source) jsonRecords(text io.Reader, yield func(int, []string) bool) error {
	in := jsontext.NewDecoder(text, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	if err := expect(in, '['); err != nil {
		return err
	}
	var rows jsonRows
	for line := 1; in.PeekKind() != ']'; line++ {
		read := rows.readArray
		if rows.names != nil || line == 1 && in.PeekKind() == '{' {
			read = rows.readObject
		}
		if err := read(in); err != nil {
			return err
		}
		if line == 1 && rows.names != nil {
			if !yield(line, slices.Clone(rows.names)) {
				return nil
			}
			line++
		}
		if !yield(line, rows.fields) {
			return nil
		}
	}
	if err := expect(in, ']'); err != nil {
		return err
	}
	if _, err := in.ReadToken(); !errors.Is(err, io.EOF) {
		return errors.Join(err, errNoRows)
	}
	return nil
}

func expect(in *jsontext.Decoder, kind jsontext.Kind) error {
	token, err := in.ReadToken()
	if err == nil && token.Kind() != kind {
		return errNoRows
	}
	return err
}

// jsonRows holds the latest row of a JSON array. names is nil unless the rows are objects.
type jsonRows struct {
	names, fields []string
	object        map[string]jsontext.Value
}

func (r *jsonRows) readArray(in *jsontext.Decoder) error {
	if err := expect(in, '['); err != nil {
		return err
	}
	r.fields = r.fields[:0]
	for in.PeekKind() != ']' {
		value, err := in.ReadValue()
		if err != nil {
			return err
		}
		r.fields = append(r.fields, jsonField(value))
	}
	return expect(in, ']')
}

func (r *jsonRows) readObject(in *jsontext.Decoder) error {
	clear(r.object)
	if err := json.UnmarshalDecode(in, &r.object); err != nil {
		return err
	}
	if r.names == nil {
		r.names = slices.Sorted(maps.Keys(r.object))
	}
	if n := len(r.names); n == 0 || n > 100 { // each row gets a field for each name, however short the row is
		return fmt.Errorf("%w: %d names", errNoRows, n)
	}
	r.fields = r.fields[:0]
	for _, name := range r.names {
		r.fields = append(r.fields, jsonField(r.object[name]))
	}
	return nil
}

// jsonField returns a value as a field of CSV. A nested value is empty.
func jsonField(value jsontext.Value) string {
	switch value.Kind() {
	case '{', '[':
		return ""
	case '"':
		text, _ := jsontext.AppendUnquote(nil, value) // it replaces invalid UTF-8, and the decoder checked the rest
		return string(text)
	default:
		return string(value)
	}
}
