package terminal

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Clean escapes the unprintable characters of text, except newlines and tabs. It replaces invalid
// UTF-8 with U+FFFD.
func Clean(text string) string {
	plain := 0
	for plain < len(text) && (text[plain] >= ' ' && text[plain] <= '~' || text[plain] == '\n') {
		plain++
	}
	if plain == len(text) { // Most output is ASCII, and needs no copy.
		return text
	}
	var b strings.Builder
	b.WriteString(text[:plain])
	for _, r := range text[plain:] {
		if r == '\n' || r == '\t' || unicode.IsGraphic(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}

// Line is Clean for a value that must stay on one line, so that it cannot forge the next one.
func Line(text string) string { return strings.ReplaceAll(Clean(text), "\n", `\n`) }

// Writer applies Clean to a stream. It is safe for concurrent use.
type Writer struct {
	out     io.Writer
	rewrite func(string) string // may be nil
	toFile  bool                // out is a regular file
	mu      sync.Mutex
	partial []byte // the start of a character that the next Write may complete
}

// NewWriter returns a Writer that writes to out.
func NewWriter(out io.Writer) *Writer { return Rewriting(out, nil) }

// Rewriting returns a Writer that first passes the text of each Write through rewrite.
func Rewriting(out io.Writer, rewrite func(string) string) *Writer {
	return &Writer{out: Unwrap(out), rewrite: rewrite, toFile: isRegularFile(Unwrap(out))}
}

// Write implements io.Writer, with one Write to the underlying writer.
func (w *Writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := append(w.partial, p...)
	end := max(len(text)-(utf8.UTFMax-1), 0) // Only the last character can be incomplete.
	for utf8.FullRune(text[end:]) {
		end++
	}
	w.partial = text[end:]
	complete := string(text[:end])
	if w.rewrite != nil {
		complete = w.rewrite(complete)
	}
	if !w.toFile {
		eraseProgress(complete)
	}
	if _, err := io.WriteString(w.out, Clean(complete)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Unwrap returns the writer underneath a Writer, and any other writer as it is.
func Unwrap(out io.Writer) io.Writer {
	if w, ok := out.(*Writer); ok {
		return w.out
	}
	return out
}

// Exact returns the writer for output whose bytes matter, such as an archive or hashed records. It
// bypasses a Writer, unless that writes to a terminal.
func Exact(out io.Writer) io.Writer {
	if file, ok := Unwrap(out).(*os.File); ok {
		if info, err := file.Stat(); err != nil || info.Mode()&os.ModeCharDevice != 0 {
			return out
		}
	}
	return Unwrap(out)
}
