package stored

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// format is the number of every format that this release writes, and the highest that it reads.
const format = 1

// ErrNewer is wrapped by the error for an object that only a later release can read.
var ErrNewer = errors.New("a later release has written it, so use that release")

// Marshal returns the JSON of a struct with at least one member, and with the member "format" first.
func Marshal(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, `{"format":%d,%s`, format, text[1:]), nil
}

// MarshalIndent is [Marshal] for a file that people read.
func MarshalIndent(v any) ([]byte, error) {
	text, err := Marshal(v)
	if err != nil {
		return nil, err
	}
	var indented bytes.Buffer
	err = json.Indent(&indented, text, "", "  ")
	return indented.Bytes(), err
}

// Unmarshal is [json.Unmarshal] for an object of a known format. For a newer one, it leaves into unchanged
// and returns an error that wraps [ErrNewer].
func Unmarshal(text []byte, into any) error {
	var stated struct{ Format uint64 }
	if err := json.Unmarshal(text, &stated); err != nil {
		return err
	}
	if stated.Format > format {
		return fmt.Errorf("format: expected at most %d, found %d; %w", format, stated.Format, ErrNewer)
	}
	return json.Unmarshal(text, into)
}
