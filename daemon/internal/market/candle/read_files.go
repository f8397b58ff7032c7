package candle

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

const (
	// maxBytes bounds the size of all files together, after decompression.
	maxBytes = 1 << 30
	// maxRatio bounds how much an archive may expand. Prices compress by 3 to 30.
	maxRatio = 200
	// maxDeflateRatio is the most that gzip's method can compress.
	maxDeflateRatio = 1032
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
// error is a *FileError if the content is wrong, or larger than 1 GiB.
func ReadFiles(names []string, interval time.Duration) (*Series, error) {
	var files []string
	for _, name := range names {
		matches := []string{name}
		if _, err := os.Stat(name); err != nil {
			if matches, _ = filepath.Glob(name); len(matches) == 0 {
				return nil, err
			}
		}
		files = append(files, matches...)
	}
	var total int64
	for _, name := range files {
		if info, err := os.Stat(name); err == nil { // open reports the error
			total += info.Size()
		}
		if total > maxBytes {
			return nil, tooLarge(name)
		}
	}
	r := newReader(interval)
	for _, name := range files {
		if err := r.open(name); err != nil {
			return nil, err
		}
	}
	return r.series(strings.Join(names, ", "))
}

// Read is ReadFiles for one stream, which it holds in memory. Errors and notes call it name.
func Read(name string, in io.Reader, interval time.Duration) (*Series, error) {
	content, err := io.ReadAll(io.LimitReader(in, maxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	r := newReader(interval)
	if err := r.file(name, bytes.NewReader(content), int64(len(content))); err != nil {
		return nil, err
	}
	return r.series(name)
}

const sizeLimit = "price files may have at most 1 GiB together, after unpacking; " +
	"use a shorter period, or a file of longer candles in place of trades or short candles"

func tooLarge(name string) error { return refuse(name, 0, sizeLimit) }

func damaged(name string, err error) error {
	return refuse(name, 0, "the archive is damaged (%v); download it again", err)
}

// reader collects the tables of several files.
type reader struct {
	interval time.Duration // of the candles that are built from trades
	digest   hash.Hash
	budget   int64 // the bytes that may still be read
	tables   []*table
	notes    notes
	evidence evidence
}

func newReader(interval time.Duration) *reader {
	return &reader{interval: interval, digest: sha256.New(), budget: maxBytes}
}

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
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return refuse(name, 0, "expected a file, found a folder; name its files, such as %s/*.csv",
			suggest.Quote(filepath.Clean(name)))
	case !info.Mode().IsRegular():
		return r.pipe(name, f)
	}
	return r.file(name, f, info.Size())
}

// pipe reads a stream through a temporary file, because detecting a format takes several passes.
func (r *reader) pipe(name string, in io.Reader) error {
	f, err := os.CreateTemp("", "taud-prices-")
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	defer func() { _ = os.Remove(f.Name()) }() // The system cleans up what is left.
	defer f.Close()
	size, err := io.Copy(f, io.LimitReader(in, r.budget+1))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return r.file(name, f, size)
}

// file reads a file, which may be an archive, and adds its bytes to the digest.
func (r *reader) file(name string, in io.ReaderAt, size int64) error {
	if size > r.budget {
		return tooLarge(name)
	}
	content := func() io.Reader { return io.NewSectionReader(in, 0, size) }
	var magic [4]byte
	_, _ = in.ReadAt(magic[:], 0) // a shorter file is no archive, and the next read reports any other error
	limit := min(r.budget, maxRatio*size+1<<20)
	var err error
	switch {
	case bytes.HasPrefix(magic[:], []byte("\x1f\x8b")):
		err = r.gunzip(name, in, size, limit)
	case string(magic[:]) == "PK\x03\x04":
		err = r.unzip(name, in, size, limit)
	default:
		err = r.table(&source{name: name, size: size, limit: limit,
			open: func() (io.Reader, error) { return content(), nil }})
	}
	if err != nil {
		return err
	}
	if _, err := io.Copy(r.digest, content()); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// overLimit states why an archive of this content is refused.
func overLimit(content, budget int64) string {
	if content > budget {
		return sizeLimit
	}
	return fmt.Sprintf("the archive expands to more than %d times its size, which prices don't; "+
		"unpack it, and pass the file itself", maxRatio)
}

func (r *reader) gunzip(name string, in io.ReaderAt, size, limit int64) error {
	// The file ends with the size of its content, modulo 4 GiB. A file that was cut off ends with any number.
	var end [4]byte
	_, _ = in.ReadAt(end[:], max(0, size-4)) // the next read reports an error
	stated := int64(binary.LittleEndian.Uint32(end[:]))
	if stated > maxDeflateRatio*size {
		stated = 0
	}
	if stated > limit {
		return refuse(name, 0, "%s. If the file was cut off, download it again", overLimit(stated, r.budget))
	}
	return r.table(&source{name: name, size: stated, limit: limit, packed: true,
		open: func() (io.Reader, error) { return gzip.NewReader(io.NewSectionReader(in, 0, size)) }})
}

func (r *reader) unzip(name string, in io.ReaderAt, size, limit int64) error {
	archive, err := zip.NewReader(in, size)
	if err != nil {
		return damaged(name, err)
	}
	if slices.ContainsFunc(archive.File, func(f *zip.File) bool { return f.Name == "[Content_Types].xml" }) {
		return refuse(name, 0, "Excel workbooks are not supported; save the sheet as CSV")
	}
	var sources []*source
	var total int64
	for _, f := range archive.File {
		if f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			continue
		}
		stated := int64(min(f.UncompressedSize64, maxBytes+1)) // archive/zip reads no more than that
		s := &source{name: name + "/" + strings.Trim(strconv.Quote(f.Name), `"`), size: stated, limit: limit,
			packed: true, open: func() (io.Reader, error) { return f.Open() }}
		total += stated
		if total > limit {
			return refuse(s.name, 0, "%s", overLimit(total, r.budget))
		}
		sources = append(sources, s)
	}
	for _, s := range sources {
		if err := r.table(s); err != nil {
			return err
		}
	}
	return nil
}

// table reads the rows of one source.
func (r *reader) table(s *source) error {
	s.budget = r.budget
	t := &table{source: s, index: int32(len(r.tables)), notes: &r.notes, evidence: &r.evidence}
	t.trades.intervalMS = r.interval.Milliseconds()
	r.tables = append(r.tables, t)
	err := t.read()
	r.budget -= s.used
	return err
}
