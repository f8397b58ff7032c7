package transcript

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

const (
	hidden = "hidden"
	// window is how many consecutive letters and digits of a secret give it away.
	window = 8
	// maxOutline bounds Request.Malformed, and maxDepth the nesting of a body.
	maxOutline = 200
	maxDepth   = 8
)

// The members of a signed request's response whose values are kept.
var (
	// messages hold free text.
	messages = strings.Fields("error msg reason expiryReason")
	// containers hold only objects or lists.
	containers = strings.Fields("result balances open closed fees data cancelResponse newOrderResponse")
	// general lists the JSON members that are safe to keep, because they reveal no holdings.
	general = strings.Fields(`result code open closed count balances permissions validUntil fees
		accountType commissionRates maker taker buyer seller`)
	// holdings are kept only in the object of one of the agent's assets.
	holdings = strings.Fields("balance hold_trade free locked")
	// particular lists the JSON members that are kept only in objects about the agent's market.
	particular = strings.Fields(`txid cl_ord_id status descr pair type ordertype price price2
		vol vol_exec cost fee oflags misc opentm closetm stopprice limitprice trigger
		asset symbol id orderId orderListId clientOrderId origClientOrderId transactTime time
		updateTime origQty executedQty cummulativeQuoteQty timeInForce side stopPrice fills qty quoteQty
		commission commissionAsset selfTradePreventionMode standardCommission taxCommission
		specialCommission discount discountAsset
		data cancelResult cancelResponse newOrderResult newOrderResponse`)
)

var (
	// apiPath omits the path of a proxy, which may hold a token.
	apiPath    = regexp.MustCompile(`/(0/(public|private)|s?api/v\d)/.*$`)
	accountID  = regexp.MustCompile(`"(?:iban|uid)"\s*:\s*"?([\w -]+)`)
	memberName = regexp.MustCompile(`^[a-z][A-Za-z_]{0,39}\d?$`)
	krakenTxID = regexp.MustCompile(`^O\w{5,6}-\w{5}-\w{6}$`)
	// plain matches a short name, a number, or a client order ID.
	plain        = regexp.MustCompile(`^([\w.,/-]{0,20}|-?\d{1,20}\.\d{1,20}|([cr]-)?[0-9a-f-]{32,36})$`)
	fromNumber   = regexp.MustCompile(`(?s)[^\s:]*\d.*`)
	notStructure = regexp.MustCompile(`[^{}\[\]<>:,"]+`)
	separator    = regexp.MustCompile(`%[0-9a-f]{2}|[^a-z0-9]`)
)

// secrets holds every window of every secret, and a shorter secret whole.
type secrets map[string]bool

func normalize(text string) string { return separator.ReplaceAllString(strings.ToLower(text), "") }

func (s secrets) add(secret string) {
	secret = normalize(secret)
	size := min(window, len(secret))
	for i := 0; size > 0 && i+size <= len(secret); i++ {
		s[secret[i:i+size]] = true
	}
}

// in reports whether text has a part of a secret.
func (s secrets) in(text string) bool {
	text = normalize(text)
	for i := 0; i+window <= len(text); i++ {
		if s[text[i:i+window]] {
			return true
		}
	}
	return s[text]
}

// scrub returns text, unless it has a part of a secret.
func (s secrets) scrub(text string) string {
	if s.in(text) {
		return hidden
	}
	return text
}

// redact returns a copy of the calls that may be written.
func redact(calls []Call) []Call {
	s := secrets{}
	for _, c := range calls {
		for _, r := range c.Requests {
			for _, secret := range r.raw.Reveal().Secrets {
				s.add(secret)
			}
			for _, match := range accountID.FindAllSubmatch(r.raw.Reveal().body, -1) {
				s.add(string(match[1]))
			}
		}
	}
	var all []Call
	for _, c := range calls {
		c.Err = s.scrub(c.Err)
		if c.Status != nil {
			status := *c.Status
			status.Reason = s.scrub(status.Reason)
			c.Status = &status
		}
		c.Requests = slices.Clone(c.Requests)
		for i, r := range c.Requests {
			c.Requests[i] = r.redacted(s, c.Order)
		}
		all = append(all, c)
	}
	return all
}

// redacted returns the request as it is written. o is the order of its call, or nil.
func (r Request) redacted(s secrets, o *venue.Order) Request {
	in := r.raw.Reveal()
	out := Request{Endpoint: r.Endpoint, Status: r.Status, Err: s.scrub(r.Err)}
	params := url.Values{}
	maps.Copy(params, in.params)
	if strings.Contains(params.Get("txid"), ",") { // a shared key queries the orders of all markets
		params.Del("txid")
	}
	out.Params = strings.ReplaceAll(params.Encode(), "&", " ")
	f := filter{secrets: s, signed: in.signed, ours: append(slices.Clone(in.Ours), params.Get("txid"))}
	if o != nil {
		f.ours = append(f.ours, o.ID)
	}
	var body any
	decoder := json.NewDecoder(bytes.NewReader(in.body))
	decoder.UseNumber()
	if !json.Valid(in.body) || decoder.Decode(&body) != nil {
		outline := notStructure.ReplaceAll(in.body, []byte("x"))
		out.Malformed = string(outline[:min(len(outline), maxOutline)])
		return out
	}
	ours := !in.signed || f.isOurs(params.Get("symbol")) || f.isOurs(params.Get("pair"))
	out.Body, _ = json.Marshal(f.value("", body, ours, 0)) // it was decoded from JSON
	return out
}

// filter redacts one body.
type filter struct {
	secrets
	signed bool
	ours   []string
}

func (f *filter) isOurs(name any) bool {
	text, _ := name.(string)
	return text != "" && slices.Contains(f.ours, text)
}

// subject reports whether v is about the agent's market, and whether it names any market or asset.
func (f *filter) subject(v any) (ours, named bool) {
	object, _ := v.(map[string]any)
	description, _ := object["descr"].(map[string]any)
	for _, name := range []any{object["asset"], object["symbol"], description["pair"], object["cl_ord_id"]} {
		ours = ours || f.isOurs(name)
		named = named || name != nil
	}
	return ours, named && f.signed
}

// value returns what is kept of a member's value. ours is whether its parent is about the agent's market.
func (f *filter) value(name string, v any, ours bool, depth int) any {
	if depth > maxDepth {
		return blank(v)
	}
	switch v := v.(type) {
	case map[string]any:
		return f.object(name, v, ours, depth)
	case []any:
		kept := []any{}
		for _, element := range v {
			if own, named := f.subject(element); own || !named {
				kept = append(kept, f.value(name, element, ours, depth+1))
			}
		}
		return kept
	case string:
		if slices.Contains(messages, name) {
			return f.message(v)
		}
		if holdsScalar(name) && (plain.MatchString(v) || venue.Quotable(v)) {
			return f.scrub(v)
		}
	case json.Number:
		if holdsScalar(name) && plain.MatchString(v.String()) && !f.in(v.String()) {
			return v
		}
	}
	return blank(v)
}

// holdsScalar reports whether a plain number or string may be kept under this name. It is false for
// containers and messages.
func holdsScalar(name string) bool {
	return name != "" && !slices.Contains(containers, name) && !slices.Contains(messages, name)
}

func (f *filter) object(key string, object map[string]any, ours bool, depth int) map[string]any {
	kept := map[string]any{}
	if own, named := f.subject(object); named {
		ours = own
	}
	ourAsset := f.isOurs(key) || f.isOurs(object["asset"])
	for name, v := range object {
		own, _ := f.subject(v)
		public := !f.signed && (memberName.MatchString(name) || plain.MatchString(name))
		known := slices.Contains(general, name) || slices.Contains(messages, name)
		switch {
		case f.in(name):
		case public, f.isOurs(name), own && krakenTxID.MatchString(name):
			kept[name] = f.value(name, v, true, depth+1)
		case known, ours && slices.Contains(particular, name), ourAsset && slices.Contains(holdings, name):
			kept[name] = f.value(name, v, ours, depth+1)
		case memberName.MatchString(name): // unlike the name of a coin or the ID of an order
			kept[name] = blank(v)
		}
	}
	return kept
}

// message returns free text up to its first word with a digit, which may be an ID or a balance.
func (f *filter) message(text string) string {
	text = fromNumber.ReplaceAllString(text, hidden)
	if text != "" && !venue.Quotable(text) {
		return hidden
	}
	return f.scrub(text)
}

// blank returns a value that has only the JSON type of v. Booleans and null stay.
func blank(v any) any {
	switch v.(type) {
	case map[string]any:
		return map[string]any{}
	case []any:
		return []any{}
	case string:
		return hidden
	case json.Number:
		return 0
	}
	return v
}
