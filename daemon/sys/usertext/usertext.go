package usertext

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns a reader of the text in r.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode returns the text in content.
func Decode(content []byte) []byte {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(content))) // Invalid UTF-16 becomes U+FFFD, and no error.
	return text
}

// ReadFile returns the text of the file at path. If the file has more than limit bytes, the error
// is a [*TooLargeError]: at once for a regular file, and after limit bytes for a pipe or a device.
// Other errors are those of [os.ReadFile].
func ReadFile(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return ReadAll(file, path, limit)
}

// ReadAll is like [ReadFile] for a stream, such as the standard input. Errors call it name.
func ReadAll(r io.Reader, name string, limit int64) ([]byte, error) {
	if file, ok := r.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() && info.Size() > limit {
			return nil, &TooLargeError{Name: name, Size: info.Size(), Limit: limit}
		}
	}
	content, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(content)) > limit {
		return nil, &TooLargeError{Name: name, Limit: limit}
	}
	return Decode(content), nil
}

// A TooLargeError reports an input of more bytes than its limit.
type TooLargeError struct {
	Name  string // the path of the file, or the name of the stream
	Size  int64  // in bytes; 0 for a stream, whose size is unknown
	Limit int64  // in bytes
}

func (e *TooLargeError) Error() string {
	found := "more"
	if e.Size > 0 {
		found = formatSize(e.Size)
	}
	if found == formatSize(e.Limit) { // Rounding hides the difference.
		found = fmt.Sprintf("%d bytes", e.Size)
	}
	return fmt.Sprintf("%s is too large: expected at most %s, found %s; check that it is the right file",
		e.Name, formatSize(e.Limit), found)
}

// formatSize rounds down to the largest unit that size reaches.
func formatSize(size int64) string {
	switch {
	case size >= 1<<30:
		return fmt.Sprintf("%d GiB", size>>30)
	case size >= 1<<20:
		return fmt.Sprintf("%d MiB", size>>20)
	case size >= 1<<10:
		return fmt.Sprintf("%d KiB", size>>10)
	}
	return fmt.Sprintf("%d bytes", size)
}
