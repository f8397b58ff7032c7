package records

import (
	"bytes"
	"encoding"
	"encoding/json"
	"reflect"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// learnShape decodes a tick's members, and finds the field of each value. It returns nil if the tick is
// incomplete, if a member has the wrong type, or if one is there twice.
func learnShape(members []byte) *shape {
	text := append([]byte("{"), members...)
	s := &shape{}
	if json.Unmarshal(text, &s.tick) != nil || s.tick.Obs == nil || s.tick.Facts == nil {
		return nil
	}
	b := binder{shape: s, text: text, tokens: json.NewDecoder(bytes.NewReader(text)), cut: len("{")}
	b.tokens.UseNumber()
	if !b.bind(reflect.ValueOf(&s.tick)) {
		return nil
	}
	s.text = text[len("{"):]
	s.changes = make([]change, 0, len(s.slots))
	return s
}

// binder walks through valid JSON and the value that was decoded from it, and finds the slots.
// Whatever it does not understand stays in the gap before a slot, where a change makes a new shape.
type binder struct {
	*shape
	text   []byte
	tokens *json.Decoder
	// cut is the offset at which the previous slot ends.
	cut int
}

// bind reads the next JSON value. It was decoded into v, or into nothing if v is the zero Value.
func (b *binder) bind(v reflect.Value) bool {
	v = reflect.Indirect(v)
	if v.IsValid() && decodesItself(v) {
		v = reflect.Value{}
	}
	before := b.tokens.InputOffset()
	token, err := b.tokens.Token()
	switch {
	case err != nil:
		return false
	case token == json.Delim('{'):
		return b.bindMembers(v)
	case token == json.Delim('['):
		return b.bindElements(v)
	case v.IsValid():
		end := int(b.tokens.InputOffset())
		b.addSlot(v, bytes.TrimLeft(b.text[before:end], ":, \t\r\n"), end)
	}
	return true
}

func (b *binder) addSlot(field reflect.Value, value []byte, end int) {
	s := slot{gap: end - len(value) - b.cut, length: len(value), field: field, address: field.Addr().Interface()}
	if s.set(value) {
		b.slots = append(b.slots, s)
		b.cut = end
	}
}

func (b *binder) bindMembers(v reflect.Value) bool {
	var seen []string
	for b.tokens.More() {
		token, _ := b.tokens.Token() // The text is valid.
		name, _ := token.(string)
		for _, earlier := range seen {
			if strings.EqualFold(earlier, name) { // encoding/json would put both into one field.
				return false
			}
		}
		seen = append(seen, name)
		if !b.bind(fieldOf(v, name)) {
			return false
		}
	}
	_, err := b.tokens.Token()
	return err == nil
}

func (b *binder) bindElements(v reflect.Value) bool {
	for i := 0; b.tokens.More(); i++ {
		var element reflect.Value
		if (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && i < v.Len() {
			element = v.Index(i)
		}
		if !b.bind(element) {
			return false
		}
	}
	_, err := b.tokens.Token()
	return err == nil
}

// fieldOf returns the field of a struct that has this JSON name, or the zero Value.
func fieldOf(v reflect.Value, name string) (promoted reflect.Value) {
	if v.Kind() != reflect.Struct || name == "" || name == "-" {
		return reflect.Value{}
	}
	for field, value := range v.Fields() {
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case tag == name:
			return value
		case tag == "" && field.Anonymous && !promoted.IsValid():
			promoted = fieldOf(value, name)
		}
	}
	return promoted
}

// decodesItself reports whether v has a method for decoding that a slot does not know.
func decodesItself(v reflect.Value) bool {
	switch v.Addr().Interface().(type) {
	case *fixed.Value:
		return false
	case json.Unmarshaler, encoding.TextUnmarshaler:
		return true
	}
	return false
}
