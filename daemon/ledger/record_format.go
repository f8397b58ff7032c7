package ledger

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"

	"golang.org/x/mod/sumdb/tlog"
)

const (
	// MaxRecord is the largest size of a record in bytes, without its LF.
	MaxRecord = 250 << 10

	// maxNumber bounds the header's numbers: 2^53-1, the largest integer up to which every JSON
	// reader is exact.
	maxNumber = 1<<53 - 1
)

// Kind is the kind of a record.
type Kind string

// The kinds of records. A ledger begins with a KindBoot.
const (
	KindBoot Kind = "boot" // a process opened the ledger: its program, specs and settings
	// KindTick holds one tick: facts, verdicts, decision and intent. It is written before an order
	// is submitted.
	KindTick     Kind = "tick"
	KindStep     Kind = "step"     // a decision between ticks, with its intent
	KindOutcome  Kind = "outcome"  // an order's status and fills
	KindCommand  Kind = "command"  // a command from the user or the operator
	KindSnapshot Kind = "snapshot" // the whole state of the core
	KindShutdown Kind = "shutdown" // the process shut down cleanly
)

// kinds lists every kind. Decoding compares bytes with these, so it allocates no strings.
var kinds = [...]Kind{KindTick, KindOutcome, KindStep, KindSnapshot, KindCommand, KindBoot, KindShutdown}

// kindOf returns the kind with this name, or "" if there is none.
func kindOf(name []byte) Kind {
	for _, k := range kinds {
		if string(name) == string(k) {
			return k
		}
	}
	return ""
}

const kindList = "boot, tick, step, outcome, command, snapshot or shutdown"

// Hash is a SHA-256 hash: a record's leaf hash or a tree's root. The zero Hash means "none".
type Hash [32]byte

// String returns h as 64 lowercase hexadecimal digits.
func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// IsZero reports whether h is the zero Hash.
func (h Hash) IsZero() bool { return h == Hash{} }

// MarshalText returns h as 64 lowercase hexadecimal digits. It never fails.
func (h Hash) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

// UnmarshalText accepts only what MarshalText writes. For any other text it returns an error, and
// leaves h unchanged.
func (h *Hash) UnmarshalText(text []byte) error {
	parsed, err := ParseHash(string(text))
	if err == nil {
		*h = parsed
	}
	return err
}

// ParseHash reads a hash of exactly 64 lowercase hexadecimal digits. Any other text is an error.
func ParseHash(s string) (Hash, error) {
	var h Hash
	if len(s) != 64 || !parseHex(&h, []byte(s)) {
		return Hash{}, fmt.Errorf("hash: expected 64 lowercase hexadecimal digits, found %s", quote([]byte(s)))
	}
	return h, nil
}

// parseHex sets h from 64 lowercase hexadecimal digits. It rejects uppercase digits, so a hash has
// one encoding.
func parseHex(h *Hash, digits []byte) bool {
	for i := range h {
		hi := hexValue[digits[2*i]]
		lo := hexValue[digits[2*i+1]]
		if hi|lo > 15 {
			return false
		}
		h[i] = hi<<4 | lo
	}
	return true
}

var hexValue = func() (table [256]byte) {
	for i := range table {
		table[i] = 0xff
	}
	for i, c := range []byte("0123456789abcdef") {
		table[c] = byte(i)
	}
	return table
}()

// leafHash returns the RFC 6962 leaf hash of a line without its LF.
func leafHash(line []byte) Hash { return Hash(tlog.RecordHash(line)) }

// Record is one record of a ledger.
type Record struct {
	Seq       uint64 // position in the ledger, from 0
	Prev      Hash   // leaf hash of record Seq-1; zero for record 0
	Kind      Kind
	UnixMilli int64  // the writer's clock, milliseconds
	Epoch     uint64 // the writer's fencing epoch
	Line      []byte // the exact bytes without the LF, of which Leaf is the hash
	Leaf      Hash

	body int // offset in Line of the body's first member, or of the closing brace
}

// Body returns the body's members as a JSON object, {} if there are none. To decode a record into
// a struct, Line works as well: it also has the header's members.
func (r *Record) Body() json.RawMessage {
	return append(json.RawMessage{'{'}, r.Line[r.body:]...)
}

// Members returns the part of Line after the header: the body's members, and the closing brace.
func (r *Record) Members() []byte { return r.Line[r.body:] }

// restoreMember begins the body of the record that Restore writes. That record begins a new
// lineage.
const restoreMember = `"restore":`

// founds reports whether the ledger's origin is made from r: r is record 0 or a restore record.
func (r *Record) founds() bool {
	return r.Seq == 0 || r.Kind == KindCommand && bytes.HasPrefix(r.Line[r.body:], []byte(restoreMember))
}

// RecordError reports what is wrong with a record's bytes, or with the arguments of Commit.
type RecordError struct {
	Field    string // v, seq, prev, kind, ms, epoch, body or line
	Expected string
	Found    string
}

// Error returns the field, and what was expected and found.
func (e *RecordError) Error() string {
	return fmt.Sprintf("field %s: expected %s, found %s", e.Field, e.Expected, e.Found)
}

// appendRecord appends the record's line, without LF, to buf. body is a JSON object or empty. It
// checks all its arguments, and decodeRecord accepts every line that it makes.
func appendRecord(buf []byte, seq uint64, prev Hash, kind Kind, ms int64, epoch uint64, body []byte) ([]byte, error) {
	if kindOf([]byte(kind)) == "" {
		return nil, &RecordError{"kind", kindList, strconv.Quote(string(kind))}
	}
	if ms < 0 || ms > maxNumber {
		return nil, &RecordError{"ms", "0 to 9007199254740991", strconv.FormatInt(ms, 10)}
	}
	if epoch > maxNumber {
		return nil, &RecordError{"epoch", "0 to 9007199254740991", strconv.FormatUint(epoch, 10)}
	}
	start := len(buf)
	buf = append(buf, `{"v":1,"seq":`...)
	buf = strconv.AppendUint(buf, seq, 10)
	buf = append(buf, `,"prev":"`...)
	buf = hex.AppendEncode(buf, prev[:])
	buf = append(buf, `","kind":"`...)
	buf = append(buf, kind...)
	buf = append(buf, `","ms":`...)
	buf = strconv.AppendInt(buf, ms, 10)
	buf = append(buf, `,"epoch":`...)
	buf = strconv.AppendUint(buf, epoch, 10)

	if len(body) == 0 || string(body) == "{}" {
		return append(buf, '}'), nil
	}
	if body[0] != '{' {
		return nil, &RecordError{"body", "a JSON object", quote(body)}
	}
	if size := len(buf) - start + len(body); size > MaxRecord {
		return nil, tooLong(size)
	}
	if err := checkMembers(body[1:]); err != nil {
		return nil, err
	}
	buf = append(buf, ',')
	return append(buf, body[1:]...), nil
}

func tooLong(size int) *RecordError {
	return &RecordError{"line", fmt.Sprintf("at most %d bytes", MaxRecord), strconv.Itoa(size)}
}

// decodeRecord reads a line without its LF. It accepts exactly the lines that appendRecord makes.
// The returned record shares line, and its Leaf is not set.
func decodeRecord(line []byte) (Record, *RecordError) {
	r, err := decodeHeader(line)
	if err == nil && line[r.body-1] == ',' {
		err = checkMembers(line[r.body:])
	}
	if err != nil {
		return Record{}, err
	}
	return r, nil
}

// decodeHeader does what decodeRecord does, but does not validate the body.
func decodeHeader(line []byte) (Record, *RecordError) {
	var r Record
	if err := r.readHeader(line, true); err != nil {
		return Record{}, err
	}
	return r, nil
}

// readHeader sets Line, and the fields that the header has. It leaves Prev alone unless withPrev is set.
func (r *Record) readHeader(line []byte, withPrev bool) *RecordError {
	if len(line) > MaxRecord {
		return tooLong(len(line))
	}
	r.Line = line
	d := headerDecoder{line: line}
	d.field = "v"
	d.literal(`{"v":`)
	if version := d.number(); d.err == nil && version != 1 {
		d.fail("format version 1", strconv.FormatUint(version, 10))
	}
	d.field = "seq"
	d.literal(`,"seq":`)
	r.Seq = d.number()
	d.field = "prev"
	d.literal(`,"prev":"`)
	if withPrev {
		d.hash(&r.Prev)
	} else {
		d.at = min(d.at+2*len(r.Prev), len(line))
	}
	d.field = "kind"
	d.literal(`","kind":"`)
	r.Kind = d.kind()
	d.field = "ms"
	d.literal(`","ms":`)
	r.UnixMilli = int64(d.number())
	d.field = "epoch"
	d.literal(`,"epoch":`)
	r.Epoch = d.number()
	if d.err != nil {
		return d.err
	}

	rest := line[d.at:]
	switch {
	case len(rest) == 1 && rest[0] == '}':
		r.body = d.at
		return nil
	case len(rest) > 1 && rest[0] == ',':
		r.body = d.at + 1
		return nil
	}
	return &RecordError{"body", `"}" or "," after the epoch`, quote(rest)}
}

// headerDecoder reads a line's header from left to right. After the first error its methods do
// nothing.
type headerDecoder struct {
	line  []byte
	at    int
	field string
	err   *RecordError
}

func (d *headerDecoder) fail(expected, found string) {
	if d.err == nil {
		d.err = &RecordError{d.field, expected, found}
	}
}

func (d *headerDecoder) literal(want string) {
	if d.err != nil {
		return
	}
	if rest := d.line[d.at:]; len(rest) < len(want) || string(rest[:len(want)]) != want {
		d.fail(want, quote(rest[:min(len(rest), len(want))]))
		return
	}
	d.at += len(want)
}

func (d *headerDecoder) number() uint64 {
	if d.err != nil {
		return 0
	}
	rest := d.line[d.at:]
	var n uint64
	i := 0
	for i < len(rest) && i < 17 && rest[i]-'0' <= 9 {
		n = n*10 + uint64(rest[i]-'0')
		i++
	}
	if i == 0 || (i > 1 && rest[0] == '0') || n > maxNumber {
		d.fail("a decimal number from 0 to 9007199254740991 without leading zeros", quote(rest[:min(len(rest), 20)]))
		return 0
	}
	d.at += i
	return n
}

func (d *headerDecoder) hash(h *Hash) {
	if d.err != nil {
		return
	}
	rest := d.line[d.at:]
	if len(rest) < 64 || !parseHex(h, rest[:64]) {
		d.fail("64 lowercase hexadecimal digits", quote(rest[:min(len(rest), 64)]))
		return
	}
	d.at += 64
}

func (d *headerDecoder) kind() Kind {
	if d.err != nil {
		return ""
	}
	rest := d.line[d.at:]
	end := max(bytes.IndexByte(rest[:min(len(rest), 16)], '"'), 0)
	k := kindOf(rest[:end])
	if k == "" {
		d.fail(kindList, quote(rest[:min(len(rest), 16)]))
		return ""
	}
	d.at += end
	return k
}

// quote returns up to 80 bytes of b for an error. It escapes them, so that damaged data cannot
// control a terminal.
func quote(b []byte) string {
	if len(b) == 0 {
		return "nothing"
	}
	if len(b) > 80 {
		return fmt.Sprintf("%q... (%d bytes)", b[:80], len(b))
	}
	return strconv.Quote(string(b))
}
