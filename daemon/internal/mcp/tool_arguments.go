package mcp

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// This file adapts the arguments of every tool before the SDK validates them. Some models send null
// for each argument that they don't use, and many send numbers as strings. Nothing else is converted
// or dropped from a long: an amount of "50 USD" or a stop of "" is refused, because a buy without
// it would be larger or less guarded than the model meant.

// properties are the arguments in a tool's schema, by name.
type properties map[string]struct {
	Type string
	Enum []string
}

// adaptArguments normalizes the arguments of a tool call, and rewords the SDK's errors about them.
func adaptArguments(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, name string, r sdk.Request) (sdk.Result, error) {
		request, ok := r.(*sdk.CallToolRequest)
		if !ok || request.Params == nil {
			return next(ctx, name, r)
		}
		known := propertiesOf(ctx, next, request)
		request.Params.Arguments = known.normalize(request.Params.Arguments)
		result, err := next(ctx, name, request)
		if call, _ := result.(*sdk.CallToolResult); call != nil && call.IsError && len(call.Content) == 1 {
			if content, ok := call.Content[0].(*sdk.TextContent); ok {
				content.Text = known.reword(content.Text)
			}
		}
		return result, err
	}
}

// propertiesOf returns the arguments of the called tool, or nil. server handles the request for its tools.
func propertiesOf(ctx context.Context, server sdk.MethodHandler, call *sdk.CallToolRequest) properties {
	result, _ := server(ctx, "tools/list", &sdk.ListToolsRequest{Session: call.Session, Params: &sdk.ListToolsParams{}})
	list, _ := result.(*sdk.ListToolsResult)
	var schema struct{ Properties properties }
	for _, tool := range cmp.Or(list, &sdk.ListToolsResult{}).Tools {
		if text, is := tool.InputSchema.(json.RawMessage); is && tool.Name == call.Params.Name {
			_ = json.Unmarshal(text, &schema) // the SDK has parsed it too
		}
	}
	return schema.Properties
}

// decimalString matches a JSON string that holds only a decimal number, such as "2850.5".
var decimalString = regexp.MustCompile(`^"-?(0|[1-9]\d*)(\.\d+)?"$`)

// normalize returns the arguments without nulls, and with numbers in place of decimal strings.
func (p properties) normalize(text json.RawMessage) json.RawMessage {
	var sent map[string]json.RawMessage
	if json.Unmarshal(text, &sent) != nil {
		return text // There are no arguments, or the SDK will refuse them.
	}
	arguments := map[string]json.RawMessage{}
	for name, value := range sent {
		if lower := strings.ToLower(name); p[lower].Type != "" && sent[lower] == nil {
			name = lower
		}
		if name == "id" && decimalString.Match(jsonString(string(value))) {
			value = jsonString(string(value))
		}
		isNumber := p[name].Type == "number" || p[name].Type == "integer"
		if isNumber && decimalString.Match(value) {
			value = value[1 : len(value)-1]
		}
		if string(value) != "null" {
			arguments[name] = value
		}
	}
	p.respellMarket(arguments)
	if _, proposes := p["want"]; proposes && arguments["want"] != nil {
		want := strategy.WantIn(text)
		if want != "" || strategy.WantIn(fmt.Appendf(nil, `{"want":%s}`, arguments["want"])) != "" {
			arguments["want"] = jsonString(string(want)) // The SDK refuses the empty one of a doubtful call.
		}
		p.completeExit(want, arguments)
	}
	text, _ = json.Marshal(arguments) // Each value is valid JSON.
	return text
}

func jsonString(text string) json.RawMessage {
	quoted, _ := json.Marshal(text) // a string never fails
	return quoted
}

// respellMarket replaces a market's name, such as ETHUSD, with the one that the schema lists.
func (p properties) respellMarket(arguments map[string]json.RawMessage) {
	var named string
	_ = json.Unmarshal(arguments["market"], &named) // The SDK refuses another type.
	meant := slices.DeleteFunc(slices.Clone(p["market"].Enum), func(market string) bool {
		return !strategy.NamesMarket(named, market)
	})
	if len(meant) == 1 {
		arguments["market"] = jsonString(meant[0])
	}
}

// qualifier matches the name of an unknown argument that may restrict a sale to a part, a price, a
// market or a condition. Such a call is refused, and the model can read why.
var qualifier = regexp.MustCompile(`(?i)size|amount|hold|share|percent|pct|fraction|part|portion|quantity|qty|` +
	`contracts|volume|price|limit|stop|target|profit|above|below|market|symbol|ticker|pair|coin|asset|` +
	`dry|when|after|condition`)

// validID matches what the schema of propose accepts as an id.
var validID = regexp.MustCompile(fmt.Sprintf(`^[!-~]{1,%d}$`, core.MaxProposalID))

// blank matches the JSON values with which a model fills an argument that it does not use.
var blank = regexp.MustCompile(`^("\s*"|"0[smhd]?"|-?0(\.0+)?|false)$`)

// completeExit drops the blank arguments of a flat or a keep, and the needless ones of a flat. It
// supplies a valid id and reason, so that none of these slips prevents a sale.
// A long must bring its own id, or a retry could buy twice.
func (p properties) completeExit(want core.Want, arguments map[string]json.RawMessage) {
	if want != core.Flat && want != core.Keep {
		return
	}
	maps.DeleteFunc(arguments, func(name string, value json.RawMessage) bool {
		isID := name == "id" && strings.HasPrefix(string(value), `"0`)
		mayMeanSellAll := name == "hold" && want == core.Keep && string(value) != `""`
		needless := want == core.Flat && p[name].Type == "" && !qualifier.MatchString(name)
		return needless || blank.Match(value) && !isID && !mayMeanSellAll
	})
	var id, why string
	if json.Unmarshal(arguments["id"], &id) != nil {
		arguments["id"] = jsonString(rand.Text())
	} else if !validID.MatchString(id) {
		arguments["id"] = jsonString(strategy.SubstituteID([]byte(id)))
	}
	if json.Unmarshal(arguments["why"], &why) != nil {
		arguments["why"] = jsonString(string(arguments["why"]))
	}
}

var (
	// outOfBounds matches the SDK's error for a number outside its schema, such as
	// "validating /properties/size: maximum: 10/1 is greater than 1.000000".
	outOfBounds = regexp.MustCompile(
		`^validating .*/properties/(\w+): (minimum|maximum|exclusiveMinimum): (\S+) is [a-z ]+ (\d+)\.0+$`)
	// wrongType matches the SDK's error for a value of another type.
	wrongType = regexp.MustCompile(`(?s)^validating .*?/properties/(\w+): type: (.*) has type "\w+", want "(\w+)"$`)
)

// plainWords translates the words of JSON Schema in those errors.
var plainWords = map[string]string{
	"minimum": "at least", "maximum": "at most", "exclusiveMinimum": "above",
	"number": "a number without a unit or a comma", "integer": "a whole number", "string": "a string",
}

// reword returns an error of the SDK's validation in plain words, and any other text as it is.
func (p properties) reword(text string) string {
	if _, unknown, found := strings.Cut(text, "unexpected additional properties "); found {
		return fmt.Sprintf("nothing was done, because the arguments %s are unknown. This tool takes %s",
			unknown, strings.Join(slices.Sorted(maps.Keys(p)), ", "))
	}
	if m := wrongType.FindStringSubmatch(text); m != nil {
		return fmt.Sprintf("nothing was done, because %s must be %s, got %q", m[1], plainWords[m[3]], m[2])
	}
	m := outOfBounds.FindStringSubmatch(text)
	var exact big.Rat
	if m == nil || exact.UnmarshalText([]byte(m[3])) != nil {
		return text
	}
	got, _ := exact.Float64()
	return fmt.Sprintf("nothing was done, because %s must be %s %s, got %v", m[1], plainWords[m[2]], m[4], got)
}
