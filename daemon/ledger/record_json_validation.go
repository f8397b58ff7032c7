package ledger

import (
	"encoding/binary"
	"math/bits"
	"unicode/utf8"
)

const (
	maxMembers = 256 // top-level members of a body; the bound keeps the search for duplicate names short
	maxDepth   = 64  // levels of nesting, counted from the record itself
)

// checkMembers checks the end of a record: the text from the body's first member to the closing
// brace. It accepts JSON in valid UTF-8, without whitespace, whose top-level names are unambiguous
// (see doc.go). So every JSON reader reads the same object from an accepted line, and the line
// holds no LF.
func checkMembers(text []byte) *RecordError {
	if !utf8.Valid(text) {
		return &RecordError{"body", "UTF-8", "invalid bytes"}
	}
	if at, expected := readMembers(text); expected != "" {
		return &RecordError{"body", expected, quote(text[min(at, len(text)):])}
	}
	return nil
}

// readMembers reads names and values up to the brace that closes the record. At the first error it
// returns the offset and what was expected there; without an error, expected is "". It does not
// recurse, so a hostile line cannot exhaust the stack.
func readMembers(text []byte) (at int, expected string) {
	var names nameSet
	// Bit d of objects is set if the container at depth d is an object.
	depth := 1
	objects := uint64(1 << 1)
next:
	for {
		if objects>>depth&1 == 1 {
			if at == len(text) || text[at] != '"' {
				return at, "a member's name in quotes"
			}
			begin := at + 1
			if at, expected = readString(text, begin); expected != "" {
				return at, expected
			}
			if depth == 1 {
				if expected = names.add(text, begin, at-1); expected != "" {
					return begin, expected
				}
			}
			if at == len(text) || text[at] != ':' {
				return at, `":"`
			}
			at++
		}
		if at == len(text) {
			return at, "a JSON value"
		}
		switch c := text[at]; c {
		case '"':
			at, expected = readString(text, at+1)
		case '{', '[':
			if depth+1 == maxDepth {
				return at, "nesting of less than 64 levels"
			}
			at++
			depth++
			objects &^= 1 << depth
			if c == '{' {
				objects |= 1 << depth
			}
			if at == len(text) || text[at] != closer(objects, depth) {
				continue
			}
		case 't':
			at, expected = readWord(text, at, "true")
		case 'f':
			at, expected = readWord(text, at, "false")
		case 'n':
			at, expected = readWord(text, at, "null")
		default:
			at, expected = readNumber(text, at)
		}
		if expected != "" {
			return at, expected
		}
		// A value has ended. Expect closing brackets, then a comma before the next value.
		for {
			end := closer(objects, depth)
			switch {
			case at < len(text) && text[at] == ',':
				at++
				continue next
			case at == len(text) || text[at] != end:
				return at, `"," or "` + string(rune(end)) + `"`
			}
			at++
			depth--
			if depth > 0 {
				continue
			}
			if at < len(text) {
				return at, "the end of the line after the closing brace"
			}
			return at, ""
		}
	}
}

// closer returns the byte that closes the container at depth.
func closer(objects uint64, depth int) byte {
	if objects>>depth&1 == 1 {
		return '}'
	}
	return ']'
}

// nameSet holds the top-level names of a text.
type nameSet struct {
	names [maxMembers]struct{ from, to uint32 } // offsets in the text
	count int
	seen  uint64 // bits of the names, see nameBit
}

// add adds the name text[from:to]. It returns what was expected if the name is not plain ASCII, is
// a name of the header, or is a duplicate.
func (s *nameSet) add(text []byte, from, to int) (expected string) {
	name := text[from:to]
	for _, c := range name {
		if c == '\\' || c >= utf8.RuneSelf {
			return "a top-level name in plain ASCII without escapes"
		}
	}
	switch string(name) {
	case "v", "seq", "prev", "kind", "ms", "epoch":
		return "a name that the header does not use"
	}
	if s.count == maxMembers {
		return "at most 256 members"
	}
	bit := nameBit(name)
	if s.seen&bit != 0 {
		for _, other := range s.names[:s.count] {
			if string(text[other.from:other.to]) == string(name) {
				return "a unique name"
			}
		}
	}
	s.seen |= bit
	s.names[s.count].from = uint32(from)
	s.names[s.count].to = uint32(to)
	s.count++
	return ""
}

// nameBit returns one of 64 bits for a name. Names with different bits differ, so most names need
// no comparison with the others.
func nameBit(name []byte) uint64 {
	if len(name) == 0 {
		return 1
	}
	return 1 << (uint(7*len(name)+3*int(name[0])+int(name[len(name)-1])) % 64)
}

// readString reads a string whose text begins at at, and returns the offset after the closing
// quote.
func readString(text []byte, at int) (end int, expected string) {
	for {
		at = skipPlain(text, at)
		if at == len(text) {
			return at, "the string's closing quote"
		}
		if text[at] == '"' {
			return at + 1, ""
		}
		if text[at] != '\\' {
			return at, "no control character in a string"
		}
		n := escapeLength(text[at:])
		if n == 0 {
			return at, "a JSON escape"
		}
		at += n
	}
}

// skipPlain returns the offset of the first quote, backslash or control character from at on. It
// looks at eight bytes at a time, because most of a record is strings.
func skipPlain(text []byte, at int) int {
	const (
		every = 0x0101010101010101
		top   = 0x8080808080808080
	)
	for ; at+8 <= len(text); at += 8 {
		w := binary.LittleEndian.Uint64(text[at:])
		quote := w ^ '"'*every
		escape := w ^ '\\'*every
		// The lowest top bit that is set here marks the first of these bytes.
		if found := ((quote-every)&^quote | (escape-every)&^escape | (w-' '*every)&^w) & top; found != 0 {
			return at + bits.TrailingZeros64(found)/8
		}
	}
	for at < len(text) && text[at] >= ' ' && text[at] != '"' && text[at] != '\\' {
		at++
	}
	return at
}

// escapeLength returns the length of the JSON escape at the beginning of b, or 0 if there is none.
func escapeLength(b []byte) int {
	if len(b) < 2 {
		return 0
	}
	switch b[1] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return 2
	case 'u':
		if len(b) < 6 {
			return 0
		}
		for _, c := range b[2:6] {
			if 'A' <= c && c <= 'F' {
				c |= 0x20
			}
			if hexValue[c] > 15 {
				return 0
			}
		}
		return 6
	}
	return 0
}

// readWord reads true, false or null, and returns the offset after the word.
func readWord(text []byte, at int, word string) (end int, expected string) {
	if len(text)-at < len(word) || string(text[at:at+len(word)]) != word {
		return at, "a JSON value"
	}
	return at + len(word), ""
}

// readNumber reads a number, and returns the offset after it.
func readNumber(text []byte, at int) (end int, expected string) {
	if text[at] == '-' {
		at++
	}
	begin := at
	at = skipDigits(text, at)
	if at == begin || text[begin] == '0' && at > begin+1 {
		return begin, "a JSON value"
	}
	if at < len(text) && text[at] == '.' {
		begin = at + 1
		if at = skipDigits(text, begin); at == begin {
			return at, "a digit after the point"
		}
	}
	if at < len(text) && text[at]|0x20 == 'e' {
		at++
		if at < len(text) && (text[at] == '+' || text[at] == '-') {
			at++
		}
		begin = at
		if at = skipDigits(text, begin); at == begin {
			return at, "a digit in the exponent"
		}
	}
	return at, ""
}

// skipDigits returns the offset of the first non-digit at or after at.
func skipDigits(text []byte, at int) int {
	for at < len(text) && text[at]-'0' <= 9 {
		at++
	}
	return at
}
