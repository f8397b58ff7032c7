package strategy

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"mime/multipart"
	"net/url"
	"regexp"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// This file reads the fields of a signal from JSON, from a form, and from JSON that is broken. It drops
// no field, because a sale without its size or its market could be one that nobody asked for.

// signal holds the fields of a signal, by their keys in lower case. A value is a string, a json.Number,
// a bool, nil, or of one of the types below. A number may also be a string, as in a form.
type signal map[string]any

type (
	// conflict is the value of a key that was sent with different values.
	conflict struct{}
	// nested is a JSON object or list.
	nested struct{}
	// badlyEncoded is the value of a form's field that could not be decoded, as it was sent.
	badlyEncoded string
)

// add adds a field. It ignores letter case and spaces around the key, and around the value of want.
func (s signal) add(key string, value any) {
	key = plainWord(key)
	if word, ok := value.(string); ok && key == "want" {
		value = plainWord(word)
	}
	if earlier, repeated := s[key]; repeated && earlier != value {
		value = conflict{}
	}
	s[key] = value
}

func plainWord(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

// plainText returns a body as UTF-8, without a byte order mark and without the spaces around it.
func plainText(body []byte) []byte { return bytes.TrimSpace(usertext.Decode(body)) }

// decodeSignal decodes a JSON object.
func decodeSignal(text []byte) (signal, error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if first, err := d.ReadToken(); err != nil || first.Kind() != '{' {
		return nil, errors.New("no object")
	}
	s := signal{}
	for {
		token, err := d.ReadToken()
		if err != nil {
			return nil, err
		}
		if token.Kind() == '}' {
			break
		}
		key := token.String()
		value, err := decodeValue(d)
		if err != nil {
			return nil, err
		}
		s.add(key, value)
	}
	if len(bytes.TrimSpace(text[d.InputOffset():])) > 0 {
		return nil, errors.New("unexpected text after the object")
	}
	return s, nil
}

func decodeValue(d *jsontext.Decoder) (value any, _ error) {
	if kind := d.PeekKind(); kind == '{' || kind == '[' {
		return nested{}, d.SkipValue()
	}
	token, err := d.ReadToken()
	switch token.Kind() {
	case '"':
		value = token.String()
	case '0':
		value = json.Number(token.String())
	case 't', 'f':
		value = token.Bool()
	default: // null, or an error
	}
	return value, err
}

// decodeForm decodes a URL-encoded form. url.ParseQuery would drop a field such as size=50%.
func decodeForm(body string) signal {
	s := signal{}
	for field := range strings.FieldsFuncSeq(body, func(r rune) bool { return r == '&' }) {
		key, sent, _ := strings.Cut(field, "=")
		if unescaped, err := url.QueryUnescape(key); err == nil {
			key = unescaped
		}
		value, err := url.QueryUnescape(sent)
		if err != nil || strings.Contains(sent, ";") { // Some senders separate fields with semicolons.
			s.add(key, badlyEncoded(sent))
		} else {
			s.add(key, value)
		}
	}
	return s
}

// decodeMultipart decodes a form as curl --form sends it, which begins with "--" and its boundary.
func decodeMultipart(body []byte) (signal, error) {
	first, _, _ := bytes.Cut(body, []byte("\n"))
	parts := multipart.NewReader(bytes.NewReader(body), string(bytes.TrimSpace(first[len("--"):])))
	s := signal{}
	for {
		part, err := parts.NextPart()
		if err == io.EOF { //nolint:errorlint // A wrapped EOF means that the form was cut off.
			return s, nil
		}
		if err != nil {
			return nil, err
		}
		value, err := io.ReadAll(part)
		if err != nil {
			return nil, err
		}
		s.add(part.FormName(), string(value))
	}
}

// looseField matches a key and its value, with any kind of quotes or none. The first group is the
// comma or the brace before the key, and the last two are a quoted and a bare value.
var looseField = regexp.MustCompile(
	`([{,]?)\s*["'“”]?(\w+)["'“”]?\s*:\s*(?:["'“”]([^"'“”]*)["'“”]|([^,{}\s]*))`)

// afterField matches what may follow a complete field.
var afterField = regexp.MustCompile(`^\s*([,}"]|$)`)

// salvageExit returns the fields of a broken JSON object if it is an exit beyond doubt, and else nil.
// Such an object usually comes from a template, into which a comment with a quote was pasted.
//
// The key want must be a complete field of the outermost object. Everything else that looks like a
// field counts too, wherever it is, so that a second want, a size or a market can still prevent the sale.
func salvageExit(text []byte) signal {
	// A sender may encode its object twice, as Python's requests does with json=json.dumps(signal).
	if inner, err := jsontext.AppendUnquote(nil, text); err == nil {
		text = inner
	}
	s := signal{}
	hasWant := false
	depth, counted := 0, 0
	for _, at := range looseField.FindAllSubmatchIndex(text, -1) {
		group := func(i int) string { return string(text[max(at[2*i], 0):max(at[2*i+1], 0)]) }
		before := text[counted:at[3]]
		depth += bytes.Count(before, []byte("{")) - bytes.Count(before, []byte("}"))
		counted = at[3]
		if plainWord(group(2)) == "want" && depth == 1 && group(1) != "" && afterField.Match(text[at[1]:]) {
			hasWant = true
		}
		s.add(group(2), group(3)+group(4))
	}
	if !hasWant || !s.isExit() {
		return nil
	}
	return s
}
