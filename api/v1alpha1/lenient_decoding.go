package v1alpha1

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	strictjson "sigs.k8s.io/json"
)

// An API server can hold values that Go can't decode. Kubernetes 1.34 admits 9999999999 as an
// int32, and no version checks what was stored under an earlier schema. If such a value were an
// error, one resource would fail every list and watch, in all namespaces. So the types themselves
// tolerate it, and no client has to be set up for that.

// Undecoded describes the values that were left out when a resource was decoded. An object that
// requires such a value is left out with it, so that the rest of a status can be written back.
//
// An incomplete spec still identifies its agent, but must never be run or written back.
type Undecoded struct {
	// Spec and Status name the fields of that part with their errors, or are "" if it is complete.
	// Spec also names the fields of the metadata that are too large.
	Spec, Status string
}

// These types have no UnmarshalJSON method.
type (
	plainTauDaemon  TauDaemon
	plainRiskPolicy RiskPolicy
)

// UnmarshalJSON decodes as much of the spec and the status as it can, and sets td.Undecoded.
// It leaves out a field that is too large: see size_limits.go. It returns an error only if text is
// not a JSON object, or has malformed metadata.
func (td *TauDaemon) UnmarshalJSON(text []byte) error {
	text, problems, err := omitLargeFields(text)
	if err != nil {
		return err
	}
	td.Undecoded = Undecoded{}
	if utiljson.Unmarshal(text, (*plainTauDaemon)(td)) != nil {
		td.Undecoded, err = decodeParts(text, &td.TypeMeta, &td.ObjectMeta, &td.Spec, &td.Status)
	}
	if td.Undecoded.Spec != "" {
		problems = append(problems, td.Undecoded.Spec)
	}
	td.Undecoded.Spec = strings.Join(problems, "; ")
	return err
}

// UnmarshalJSON decodes as much of the spec and the status as it can, and sets p.Undecoded.
// It returns an error only if text is not a JSON object, or has malformed metadata.
func (p *RiskPolicy) UnmarshalJSON(text []byte) (err error) {
	p.Undecoded = Undecoded{}
	if utiljson.Unmarshal(text, (*plainRiskPolicy)(p)) != nil {
		p.Undecoded, err = decodeParts(text, &p.TypeMeta, &p.ObjectMeta, &p.Spec, &p.Status)
	}
	return err
}

// UnmarshalStrict decodes JSON, and fails on any unknown field or undecodable value. Use it for
// manifests, because the options of other decoders do not reach into an UnmarshalJSON method.
func UnmarshalStrict(text []byte, into any) error {
	switch resource := into.(type) {
	case *TauDaemon:
		into = (*plainTauDaemon)(resource)
	case *RiskPolicy:
		into = (*plainRiskPolicy)(resource)
	}
	unknown, err := strictjson.UnmarshalStrict(text, into)
	return errors.Join(append(unknown, err)...)
}

// decodeParts fails only if the metadata is malformed, which an API server never sends.
func decodeParts(text []byte, kind *metav1.TypeMeta, meta *metav1.ObjectMeta, spec, status any) (Undecoded, error) {
	var parts struct {
		metav1.PartialObjectMetadata `json:",inline"`

		Spec   json.RawMessage `json:"spec"`
		Status json.RawMessage `json:"status"`
	}
	if err := utiljson.Unmarshal(text, &parts); err != nil {
		return Undecoded{}, err
	}
	*kind = parts.TypeMeta
	*meta = parts.ObjectMeta
	return Undecoded{
		Spec:   decodePart("spec", parts.Spec, spec),
		Status: decodePart("status", parts.Status, status),
	}, nil
}

// decodePart decodes a spec or a status, and describes the first few values that it left out.
func decodePart(name string, text []byte, into any) string {
	const shown = 3
	var d partialDecoder
	d.value(name, text, reflect.ValueOf(into).Elem())
	if more := len(d.problems) - shown; more > 0 {
		d.problems = append(d.problems[:shown], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(d.problems, "; ")
}

// partialDecoder descends into a value that can't be decoded, to keep the parts that can.
type partialDecoder struct{ problems []string }

// value decodes text into v, and reports whether v is usable. text is nil for an absent field.
func (d *partialDecoder) value(path string, text []byte, v reflect.Value) bool {
	if text == nil {
		return true
	}
	err := utiljson.Unmarshal(text, v.Addr().Interface())
	if err == nil {
		return true
	}
	v.SetZero()
	var fields map[string]json.RawMessage
	var items []json.RawMessage
	switch _, decodesItself := v.Addr().Interface().(json.Unmarshaler); {
	case decodesItself:
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return d.value(path, text, v.Elem())
	case v.Kind() == reflect.Struct && json.Unmarshal(text, &fields) == nil:
		return d.object(path, fields, v)
	case v.Kind() == reflect.Slice && json.Unmarshal(text, &items) == nil:
		d.list(path, items, v)
		return true
	}
	cause := strings.TrimPrefix(err.Error(), "json: ")
	if _, wrongType := errors.AsType[*json.UnmarshalTypeError](err); wrongType { // Its text names a Go type.
		cause = fmt.Sprintf("%.60s is too large, or of the wrong type", text)
	}
	d.problems = append(d.problems, fmt.Sprintf("%s can't be decoded (%.160s)", path, cause))
	return false
}

// object decodes the fields of the struct v, and reports whether its required fields are usable.
func (d *partialDecoder) object(path string, fields map[string]json.RawMessage, v reflect.Value) bool {
	usable := true
	for field, value := range v.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case field.Anonymous && name == "":
			usable = d.object(path, fields, value) && usable
		case !d.value(path+"."+name, fields[name], value):
			value.SetZero()
			optional := strings.Contains(options, "omit")
			usable = usable && optional
		}
	}
	return usable
}

// list appends the usable items to the slice v.
func (d *partialDecoder) list(path string, items []json.RawMessage, v reflect.Value) {
	for i, text := range items {
		item := reflect.New(v.Type().Elem()).Elem()
		if d.value(fmt.Sprintf("%s[%d]", path, i), text, item) {
			v.Set(reflect.Append(v, item))
		}
	}
}
