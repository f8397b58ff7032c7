package simulation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// member names a part of a response by endpoint and path, as in "QueryOrders .result.*.fee".
// A star stands for any order, or any element of a list that has no name.
type member string

// orderPath matches the part of a member that leads to an order, or to one of its fills on Binance.
var orderPath = regexp.MustCompile(`^(?:(?P<fill>myTrades \.\*|POST/order \.fills\.\*)|` +
	`\w+Orders [.a-z]*\.\*|(?:POST/|DELETE/)?order )\.`)

// everywhere returns the name for this member of an order or a fill in all endpoints, or "".
func (m member) everywhere() member {
	match := orderPath.FindStringSubmatch(string(m))
	switch {
	case match == nil:
		return ""
	case match[1] != "":
		return "any/fill ." + m[len(match[0]):]
	}
	return "any/order ." + m[len(match[0]):]
}

// rootOf returns the member that is a whole response.
func rootOf(endpoint string) member { return member(endpointNames.Replace(endpoint) + " ") }

var endpointNames = strings.NewReplacer(
	"GET /0/public/", "", "POST /0/private/", "", "GET /api/v3/", "", "GET /sapi/v1/", "", " /api/v3", "")

// alteration is a way to change a member.
type alteration string

const (
	dropped     alteration = "drop"
	nulled      alteration = "null"
	retyped     alteration = "type" // strings and numbers swap, and so do objects and lists
	wrapped     alteration = "wrap" // a scalar becomes an object
	unknownWord alteration = "word"
)

var alterations = []alteration{dropped, nulled, retyped, wrapped, unknownWord}

// absent is the value of a member that is dropped.
type absent struct{}

// of returns the changed value, and false if the alteration does not apply to such a value.
func (a alteration) of(value any) (any, bool) {
	switch a {
	case dropped:
		return absent{}, true
	case nulled:
		return nil, value != nil
	case retyped:
		return otherType(value), true
	case wrapped:
		_, isObject := value.(map[string]any)
		_, isList := value.([]any)
		return map[string]any{"value": value}, !isObject && !isList
	default:
		_, isString := value.(string)
		return "surprise", isString || value == nil
	}
}

func otherType(value any) any {
	switch v := value.(type) {
	case map[string]any:
		return []any{v}
	case []any:
		return map[string]any{"items": v}
	case json.Number, bool:
		return fmt.Sprint(v)
	case string:
		if _, err := strconv.ParseFloat(v, 64); err == nil && json.Valid([]byte(v)) {
			return json.Number(v)
		}
	}
	return 7
}

// rewrite replaces each member of a response with the result of f, the inner ones first.
func rewrite(endpoint string, body []byte, f func(member, any) any) []byte {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	check(decoder.Decode(&value))
	return must(json.Marshal(rewriteBelow(rootOf(endpoint), value, f)))
}

func rewriteBelow(parent member, value any, f func(member, any) any) any {
	visit := func(name string, child any) any {
		if strings.HasPrefix(name, "OTEST") { // an order ID of krakentest
			name = "*"
		}
		m := parent + "." + member(name)
		return f(m, rewriteBelow(m, child, f))
	}
	switch v := value.(type) {
	case map[string]any:
		for name, child := range v {
			v[name] = visit(name, child)
		}
		maps.DeleteFunc(v, func(_ string, child any) bool { return child == absent{} })
	case []any:
		for i, child := range v {
			object, _ := child.(map[string]any)
			v[i] = visit(fmt.Sprint(cmp.Or[any](object["filterType"], object["asset"], "*")), child)
		}
		return slices.DeleteFunc(v, func(child any) bool { return child == absent{} })
	}
	return value
}

// change alters some members in every response. The zero value changes nothing.
type change struct {
	how     alteration
	members []member
}

func (c change) apply(m member, value any) any {
	if slices.Contains(c.members, m) || slices.Contains(c.members, m.everywhere()) {
		if changed, ok := c.how.of(value); ok {
			return changed
		}
	}
	return value
}

// census has the members that each alteration can change in some responses.
type census map[alteration]map[member]bool

// note is a function for rewrite that changes nothing.
func (c census) note(m member, value any) any {
	for _, how := range alterations {
		if _, ok := how.of(value); !ok {
			continue
		}
		if c[how] == nil {
			c[how] = map[member]bool{}
		}
		c[how][m] = true
		c[how][cmp.Or(m.everywhere(), m)] = true
	}
	return value
}
