package agentspec

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

var (
	secretName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`)
	origin     = regexp.MustCompile(`^https?://[^\s/?#@]+$`)
	headerName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)
	// A space may stand inside a value, but not at its ends.
	headerValue = regexp.MustCompile(`^[!-~]([ -~]*[!-~])?$`)
)

// Validate returns the problems that CEL cannot detect. It also repeats the CRD's rules that
// protect credentials or real money, because a pod does not evaluate CEL and the cluster's CRD may
// have been edited.
func Validate(s *v1alpha1.TauDaemonSpec) (p Problems) {
	each(s, func(path string, d *v1alpha1.Decimal) {
		if _, err := fixed.Parse(string(*d)); err != nil {
			p.Add(path, "%v", err)
		}
	})
	each(s, func(path string, ref *v1alpha1.SecretReference) {
		if !secretName.MatchString(ref.Name) { // it becomes a folder's name
			p.Add(path+".name", "must be the name of a Secret")
		}
	})
	p.checkLimits(s)
	p.checkSpans(s)
	for i := range s.Oracle.Sources {
		p.checkSource(fmt.Sprintf("spec.oracle.sources[%d]", i), &s.Oracle.Sources[i])
	}
	p.checkStrategy(Strategy(s))
	p.checkSeries(s)
	for i := range s.Notifications.Receivers {
		p.checkEndpoint(fmt.Sprintf("spec.notifications.receivers[%d]", i), &s.Notifications.Receivers[i].Endpoint)
	}
	p.checkEndpoint("spec.notifications.heartbeat", s.Notifications.Heartbeat)
	if s.Mode == v1alpha1.ModeLive {
		p.checkLive(s)
	}
	return p
}

// checkStrategy checks the source of proposals. A resource admitted by an older CRD may name no
// source that this version knows. It is rejected, so that it does not run with a different
// strategy.
func (p *Problems) checkStrategy(s *v1alpha1.StrategySpec) {
	switch {
	case s.HTTP != nil:
		p.checkTokenURL("spec.strategy.http.url", s.HTTP.URL, s.HTTP.SecretRef)
	case s.Program == nil && s.Inbox == nil && s.Signal == nil:
		p.Add("spec.strategy", "must set exactly one of program, http, inbox and signal")
	}
}

// checkLimits checks the rules that involve a derived value or exact arithmetic.
func (p *Problems) checkLimits(s *v1alpha1.TauDaemonSpec) {
	e := Effective(s)
	p.checkSize(&s.Economics, &e)
	p.checkAmounts(&s.Risk)
	if s.Tick.Interval.Value() <= 0 {
		p.Add("spec.tick.interval", "must be above 0")
	}
	if n := sourceCount(s); e.Oracle.MinQuorum > n {
		p.Add("spec.oracle.minQuorum", "must be at most the number of exchanges and sources (%d), got %d",
			n, e.Oracle.MinQuorum)
	}
	deadline := e.Tick.Deadline.Value()
	if e.Lease.Duration.Value() < 4*deadline {
		p.Add("spec.lease.duration",
			"must be at least four times tick.deadline (%s), got %s; omit it to get a duration that fits",
			e.Tick.Deadline, e.Lease.Duration)
	}
	if timeout := Strategy(s).Timeout; timeout.Value() > deadline {
		p.Add("spec.strategy.timeout", "must be at most tick.deadline (%s), got %s", e.Tick.Deadline, timeout)
	}
}

// checkSize checks the capital and the size of a buy.
func (p *Problems) checkSize(s *v1alpha1.EconomicsSpec, e *Values) {
	p.checkPositive("spec.economics.capital", e.Economics.Capital)
	trade, _ := fixed.Parse(string(s.TradeQuantity))
	limit, _ := fixed.Parse(string(e.Risk.MaxPositionQuantity))
	switch share := s.TradeShareBps; {
	case (s.TradeQuantity == "") == (share == nil):
		p.Add("spec.economics", "must set exactly one of tradeQuantity and tradeShareBps")
	case share != nil:
		if *share < 1 || *share > fixed.BpsScale {
			p.Add("spec.economics.tradeShareBps", "must be 1 to 10000, got %d", *share)
		}
	case trade <= 0:
		p.Add("spec.economics.tradeQuantity", "must be above 0")
	case limit < trade:
		p.Add("spec.risk.maxPositionQuantity", "must be at least economics.tradeQuantity (%s), got %s", trade, limit)
	}
}

// checkAmounts checks the two loss limits. It rejects 0, which package core would treat as no
// limit.
func (p *Problems) checkAmounts(r *v1alpha1.RiskSpec) {
	if (r.MaxLossPerDay == "") != (r.MaxTotalLoss == "") {
		p.Add("spec.risk.maxTotalLoss", "set both maxTotalLoss and maxLossPerDay, such as 150 and 30, or neither")
	}
	p.checkPositive("spec.risk.maxLossPerDay", r.MaxLossPerDay)
	p.checkPositive("spec.risk.maxTotalLoss", r.MaxTotalLoss)
}

// checkPositive checks an amount, unless it is absent or malformed.
func (p *Problems) checkPositive(path string, d v1alpha1.Decimal) {
	if amount, err := fixed.Parse(string(d)); err == nil && amount <= 0 {
		p.Add(path, "must be above 0, got %s", amount)
	}
}

func (p *Problems) checkSource(at string, s *v1alpha1.OracleSource) {
	switch {
	case s.HTTP != nil:
		p.CheckRequest(Request{
			URL: s.HTTP.URL, Headers: Headers(s.HTTP), HasSecret: s.HTTP.SecretRef != nil,
			URLPath: at + ".http.url", HeadersPath: at + ".http.headers", SecretPath: at + ".http.secretRef",
		})
	case s.Pyth != nil:
		p.checkTokenURL(at+".pyth.url", s.Pyth.URL, s.Pyth.SecretRef)
	case s.Chainlink != nil:
		p.checkNode(at+".chainlink", s.Chainlink.RPCURL, s.Chainlink.SecretRef)
	case s.UniswapV2 != nil:
		p.checkNode(at+".uniswapV2", s.UniswapV2.RPCURL, s.UniswapV2.SecretRef)
	}
}

// Headers returns the headers of an HTTP source as plain strings, or nil if it has none.
func Headers(s *v1alpha1.HTTPSource) map[string]string {
	if len(s.Headers) == 0 {
		return nil
	}
	headers := map[string]string{}
	for name, value := range s.Headers {
		headers[name] = string(value)
	}
	return headers
}

// checkLive checks what real orders need, and that they are based on real prices.
func (p *Problems) checkLive(s *v1alpha1.TauDaemonSpec) {
	if s.Economics.Capital == "" {
		p.Add("spec.economics.capital", "is required with mode Live: the agent trades only that much")
	}
	if s.Risk.MaxLossPerDay == "" {
		p.Add("spec.risk.maxLossPerDay",
			"is required with mode Live, as is risk.maxTotalLoss: amounts of the quote currency, such as 30 and 150")
	}
	if len(s.Oracle.Exchanges)+len(s.Oracle.Sources) == 0 {
		p.Add("spec.oracle", "needs exchanges or sources with mode Live")
	}
	for i, source := range s.Oracle.Sources {
		if isSimulated(source) {
			p.Add(fmt.Sprintf("spec.oracle.sources[%d]", i),
				"must be a real market with mode Live: replay and simulated are for Paper")
		}
	}
	e := s.Venue.Exchange()
	u := s.Venue.UniswapV2
	switch {
	case e != nil && u == nil && e.SecretRef != nil:
		if !origin.MatchString(e.URL) || !isURL(e.URL) || !credential.Private(e.URL) {
			p.Add("spec.venue."+e.Field+".url", "must be https:// and a host without a path, got %s", showURL(e.URL))
		}
		if share := s.Economics.BurnShareBps; share != nil && *share != 0 {
			p.Add("spec.economics.burnShareBps", "must be 0 with venue.%s, where nothing can be burned, got %d",
				e.Field, *share)
		}
	case u != nil && e == nil && u.SecretRef != nil && u.Account != "":
		p.checkNode("spec.venue.uniswapV2", u.RPCURL, u.SecretRef)
		if gas, _ := fixed.Parse(string(s.Economics.GasUnitCost)); gas <= 0 {
			p.Add("spec.economics.gasUnitCost", "must be above 0 with mode Live on venue.uniswapV2, "+
				"or the loss limits reserve no gas: the most that one swap may cost, in quote units")
		}
	default:
		p.Add("spec.mode", "Live needs either an exchange in venue with a secretRef, "+
			"or venue.uniswapV2 with a secretRef and an account")
	}
}

// checkNode checks the rpcURL and secretRef of the object at path at.
func (p *Problems) checkNode(at string, node v1alpha1.NodeURL, secret *v1alpha1.SecretReference) {
	url := string(node)
	if isURL(url) && !credential.Private(url) {
		p.needHTTPS(at+".rpcURL", url, "whoever can change a node's responses can make the daemon trade on them")
	}
	p.CheckRequest(Request{URL: url, HasSecret: secret != nil, URLPath: at + ".rpcURL", SecretPath: at + ".secretRef"})
}

// checkEndpoint checks an endpoint, which may be nil. It quotes no part of the URL, whose path may be
// a token.
func (p *Problems) checkEndpoint(at string, e *v1alpha1.Endpoint) {
	if e != nil && e.SecretRef == nil && !isURL(e.URL) {
		p.Add(at+".url", "must be an http or https URL with a host")
	}
}

// checkTokenURL checks a URL that receives the Secret's token, if there is a Secret.
func (p *Problems) checkTokenURL(path, url string, secret *v1alpha1.SecretReference) {
	if p.checkURL(path, url) && secret != nil && !credential.Private(url) {
		p.needHTTPS(path, url, "the token of secretRef is sent with every request")
	}
}

// Request is an HTTP request whose URL and headers may refer to the keys of a Secret as $(KEY).
type Request struct {
	URL       string
	Headers   map[string]string
	HasSecret bool
	// URLPath, HeadersPath and SecretPath name the three settings in errors.
	URLPath, HeadersPath, SecretPath string
}

// CheckRequest checks that r is well formed, refers only to keys that may be sent, and does not
// send them in clear text.
func (p *Problems) CheckRequest(r Request) {
	if !credential.IsKey(r.URL) && !p.checkURL(r.URLPath, r.URL) {
		return
	}
	keys, err := credential.InsertedInURL(r.URL)
	if err != nil {
		p.Add(r.URLPath, "%s: %v", showURL(r.URL), err)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		if !headerName.MatchString(name) || !headerValue.MatchString(r.Headers[name]) {
			p.Add(r.HeadersPath, "%.64q must be a header's name with a value of printable ASCII characters", name)
			continue
		}
		more, err := credential.Inserted(r.Headers[name])
		if err != nil {
			p.Add(r.HeadersPath, "%s: %v", name, err)
		}
		if len(more) > 0 && !credential.IsKey(r.URL) && !credential.Private(r.URL) {
			p.needHTTPS(r.URLPath, r.URL, "the header "+name+" contains a key of a Secret")
		}
		keys = append(keys, more...)
	}
	if len(keys) > 0 && !r.HasSecret {
		p.Add(r.SecretPath, "is needed: $(%s) names a key of it", keys[0])
	}
}

func (p *Problems) checkURL(path, url string) bool {
	ok := isURL(url)
	if !ok {
		p.Add(path, "must be an http or https URL with a host, got %s", showURL(url))
	}
	return ok
}

func (p *Problems) needHTTPS(path, url, reason string) {
	p.Add(path, "must be https, got %s: %s", showURL(url), reason)
}

func isURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && u.Hostname() != "" && (strings.HasPrefix(s, "http://") || strings.HasPrefix(s, "https://")) &&
		!strings.ContainsAny(s, " \t\r\n")
}
