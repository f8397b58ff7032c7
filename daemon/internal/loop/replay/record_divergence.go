package replay

import (
	"bytes"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// DivergedError reports a record that does not follow from the records before it.
type DivergedError struct {
	// Seq is the record's sequence number.
	Seq uint64
	// What names the part of the record that differs. Expected and Found are its two values.
	What            string
	Expected, Found string
}

// Error names the record and the difference, with both versions.
func (e *DivergedError) Error() string {
	return fmt.Sprintf("record %d does not follow from the records before it: %s: expected %s, found %s",
		e.Seq, e.What, e.Expected, e.Found)
}

// compare compares a record's body with what it should be. books is nil if the record should have
// no books.
func compare(rec *ledger.Record, body any, books *core.Books) error {
	want, err := core.Append(make([]byte, 0, len(rec.Line)), body)
	if err == nil {
		want, err = core.AppendBooks(want, books)
	}
	if err != nil {
		return err
	}
	if members, found := bytes.CutPrefix(want, []byte("{")); found && bytes.Equal(members, rec.Members()) {
		return nil // This saves the copy that Body makes.
	}
	return compareBytes(rec.Seq, "body", want, rec.Body())
}

// compareBooks compares only the books of a record. It is for records whose other fields are
// inputs, which cannot be recomputed.
func compareBooks(rec *ledger.Record, books *core.Books) (err error) {
	var want []byte
	if books != nil {
		if want, err = core.Encode(books); err != nil {
			return err
		}
	}
	return compareBytes(rec.Seq, "books", want, core.StatedBooks(rec.Body()))
}

func compareBytes(seq uint64, what string, b, got []byte) error {
	if bytes.Equal(b, got) {
		return nil
	}
	i := 0
	for i < len(b) && i < len(got) && b[i] == got[i] {
		i++
	}
	return &DivergedError{seq, fmt.Sprintf("%s, byte %d", what, i+1), excerpt(b, i), excerpt(got, i)}
}

// excerpt quotes the 40 bytes on each side of offset at.
func excerpt(b []byte, at int) string {
	return fmt.Sprintf("%q", b[max(0, at-40):min(len(b), at+40)])
}
