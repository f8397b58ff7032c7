package candle

import (
	"archive/zip"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
)

const (
	// maxBytes bounds the size of all files together, after decompression.
	maxBytes = 1 << 30
	// maxRatio bounds how much an archive may expand. Prices compress by 3 to 30.
	maxRatio = 200
	// largeBytes is the size from which the files' text is worth a garbage collection.
	largeBytes = 32 << 20
)

// FileError reports why a price file was refused.
type FileError struct {
	File string
	// Line counts from 1, and is 0 if the error concerns the whole file. In JSON it counts rows.
	Line int
	// Problem states what is wrong and what to do.
	Problem string
}

// Error returns file:line: problem.
func (e *FileError) Error() string { return place(e.File, e.Line) + ": " + e.Problem }

func place(file string, line int) string {
	if line == 0 {
		return file
	}
	return file + ":" + strconv.Itoa(line)
}

func refuse(file string, line int, format string, args ...any) error {
	return &FileError{File: file, Line: line, Problem: fmt.Sprintf(format, args...)}
}

// ReadFiles reads price files of one market as one series. A name that is no file is tried as a glob
// pattern. Trades are aggregated into candles of the given interval, which has no other use. The
// error is a *FileError if the content is wrong.
func ReadFiles(names []string, interval time.Duration) (*Series, error) {
	r := newReader()
	for _, name := range names {
		matches := []string{name}
		if _, err := os.Stat(name); err != nil {
			if matches, _ = filepath.Glob(name); len(matches) == 0 {
				return nil, err
			}
		}
		for _, match := range matches {
			if err := r.open(match); err != nil {
				return nil, err
			}
		}
	}
	return r.series(strings.Join(names, ", "), interval)
}

// Read is ReadFiles for one stream. Errors and notes call it name.
func Read(name string, in io.Reader, interval time.Duration) (*Series, error) {
	r := newReader()
	if err := r.file(name, in, 0); err != nil {
		return nil, err
	}
	return r.series(name, interval)
}

// reader collects the tables of several files.
type reader struct {
	digest   hash.Hash
	budget   int64 // the bytes that may still be read
	tables   []*table
	notes    notes
	evidence evidence
}

func newReader() *reader { return &reader{digest: sha256.New(), budget: maxBytes} }

func (r *reader) sum() string { return "sha256:" + hex.EncodeToString(r.digest.Sum(nil)) }

func (r *reader) open(name string) error {
	if strings.HasSuffix(name, ".CHECKSUM") { // Binance has one next to each dump
		r.notes.count("checksum files ignored", name, 0)
		return nil
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.IsDir() {
		return refuse(name, 0, "expected a file, found a folder; name its files, such as %s",
			filepath.Join(name, "*.csv"))
	}
	return r.file(name, f, info.Size())
}

// readAll returns at most limit+1 bytes. It allocates only once if they have the expected size.
func readAll(in io.Reader, size, limit int64) (string, error) {
	var text strings.Builder
	text.Grow(int(max(0, min(size, limit+1))))
	_, err := io.Copy(&text, io.LimitReader(in, limit+1))
	return text.String(), err
}

// file reads a file. size is 0 if it is unknown.
func (r *reader) file(name string, in io.Reader, size int64) error {
	content, err := readAll(io.TeeReader(in, r.digest), size, r.budget)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if int64(len(content)) > r.budget {
		return refuse(name, 0, "the files must have at most 1 GiB together; use a shorter period or longer candles")
	}
	room := maxRatio*int64(len(content)) + 1<<20
	switch {
	case strings.HasPrefix(content, "\x1f\x8b"):
		var stated [4]byte // the file ends with the size of its content
		copy(stated[:], content[max(0, len(content)-4):])
		size := int64(binary.LittleEndian.Uint32(stated[:]))
		return r.expand(name, &room, size, func() (io.ReadCloser, error) {
			return gzip.NewReader(strings.NewReader(content))
		})
	case strings.HasPrefix(content, "PK\x03\x04"):
		return r.unzip(name, content, room)
	}
	return r.content(name, content)
}

func (r *reader) unzip(name, content string, room int64) error {
	archive, err := zip.NewReader(strings.NewReader(content), int64(len(content)))
	if err != nil {
		return refuse(name, 0, "the archive is damaged (%v); download it again", err)
	}
	if slices.ContainsFunc(archive.File, func(f *zip.File) bool { return f.Name == "[Content_Types].xml" }) {
		return refuse(name, 0, "Excel workbooks are not supported; save the sheet as CSV")
	}
	for _, f := range archive.File {
		if f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			continue
		}
		if err := r.expand(name+"/"+strings.Trim(strconv.Quote(f.Name), `"`), &room,
			int64(f.UncompressedSize64), f.Open); err != nil {
			return err
		}
	}
	return nil
}

// expand decompresses a file, and subtracts its size from room, the remaining byte limit. size is
// the uncompressed size that the archive declares.
func (r *reader) expand(name string, room *int64, size int64, open func() (io.ReadCloser, error)) error {
	var content string
	limit := min(*room, r.budget)
	in, err := open()
	if err == nil {
		defer in.Close()
		content, err = readAll(in, size, limit)
	}
	if err != nil {
		return refuse(name, 0, "the archive is damaged (%v); download it again", err)
	}
	if int64(len(content)) > limit {
		return refuse(name, 0,
			"the archive expands to more than %d times its size, or beyond 1 GiB; unpack the part that you need",
			maxRatio)
	}
	*room -= int64(len(content))
	return r.content(name, content)
}

func (r *reader) content(name, content string) error {
	r.budget -= int64(len(content))
	for _, format := range []struct{ magic, name string }{
		{"PAR1", "Parquet"}, {"ARROW1", "Feather"}, {"FEA1", "Feather"},
	} {
		if strings.HasPrefix(content, format.magic) {
			return refuse(name, 0, "%s is not supported; convert it with pandas and pyarrow:\n"+
				`  python3 -c 'import sys, pandas; pandas.read_%s(sys.argv[1]).to_csv(sys.argv[2])' %s %s`,
				format.name, strings.ToLower(format.name), shellQuote(name), shellQuote(name+".csv"))
		}
	}
	t := &table{name: name, text: decode(content), notes: &r.notes, evidence: &r.evidence}
	if strings.Contains(t.text, "\x00") {
		return refuse(name, 0,
			"expected CSV or JSON, plain or in a zip or gzip file, found binary data; unpack it, or export it as CSV")
	}
	if start := strings.TrimSpace(t.text); strings.HasPrefix(start, "[") || strings.HasPrefix(start, "{") {
		var ok bool
		t.text, ok = jsonToCSV(start)
		if !ok {
			return refuse(name, 0, "expected a complete JSON array of rows, such as [[time, open, high, low, close, "+
				"volume], ...]; export it so, or as CSV")
		}
		t.json = true
	}
	r.tables = append(r.tables, t)
	return t.read()
}

func shellQuote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// decode returns UTF-8 without a byte order mark, in which each line ends with a line feed.
// MetaTrader and Excel write UTF-16.
func decode(content string) string {
	var order binary.ByteOrder
	switch {
	case len(content) < 2:
	case content[0] == 0xff && content[1] == 0xfe, content[0] != 0 && content[1] == 0:
		order = binary.LittleEndian
	case content[0] == 0xfe && content[1] == 0xff:
		order = binary.BigEndian
	}
	text := content
	if order != nil {
		units := make([]uint16, len(content)/2)
		for i := range units {
			units[i] = order.Uint16([]byte(content[2*i : 2*i+2]))
		}
		text = string(utf16.Decode(units))
	}
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	return strings.TrimPrefix(text, "\ufeff")
}

// jsonToCSV converts an array of arrays, or of objects, so that one set of rules reads all rows.
func jsonToCSV(text string) (string, bool) {
	if text[0] != '[' || !json.Valid([]byte(text)) {
		return "", false
	}
	if strings.HasPrefix(strings.TrimSpace(text[1:]), "{") {
		return objectsToCSV(text)
	}
	// The text is valid, so dropping brackets is enough. That is several times faster than decoding.
	var out strings.Builder
	out.Grow(len(text))
	depth := 0
	quoted := false
	for _, c := range []byte(text) {
		switch {
		case c == '\\', !quoted && (c == '{' || depth > 2):
			return "", false
		case c == '"':
			quoted = !quoted
			out.WriteByte(c)
		case quoted:
			out.WriteByte(c)
		case c == '[':
			depth++
		case c == ']':
			depth--
			out.WriteByte('\n')
		case depth == 2 && c > ' ':
			out.WriteByte(c)
		}
	}
	return out.String(), true
}

// objectsToCSV converts a valid array that begins with an object, whose keys become the header. It
// decodes one row at a time to save memory.
func objectsToCSV(text string) (string, bool) {
	rows := json.NewDecoder(strings.NewReader(text))
	if _, err := rows.Token(); err != nil {
		return "", false
	}
	var out strings.Builder
	out.Grow(len(text))
	var names []string
	var row map[string]json.RawMessage
	for first := true; rows.More(); first = false {
		clear(row)
		if rows.Decode(&row) != nil {
			return "", false
		}
		if first {
			names = slices.Sorted(maps.Keys(row))
			out.WriteString(strings.Join(names, ","))
		}
		if len(names) > 100 { // each row gets a field for each name, however short the row is
			return "", false
		}
		separator := byte('\n')
		for _, name := range names {
			out.WriteByte(separator)
			separator = ','
			if value := row[name]; len(value) > 0 && value[0] != '{' && value[0] != '[' {
				out.Write(value)
			}
		}
	}
	return out.String(), true
}
