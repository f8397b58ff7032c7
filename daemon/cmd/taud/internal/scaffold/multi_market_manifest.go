package scaffold

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// marketManifest replaces firstManifest under --markets, because that one plays recorded prices.
//
//go:embed init_markets.yaml
var marketManifest []byte

const (
	listHeader  = "apiVersion: v1\nkind: List\n"
	listComment = `# Each market has its own agent and its own budget. taud init divided your amounts equally:
%s#
# To add a market, add an item like this one. Its capital and loss limits add to the portfolio's,
# so lower the amounts below if the sums should stay the same. taud check shows the sums.
#   - {<<: *agent, metadata: {name: ltc}, spec: {<<: *spec, market: LTC/%s}}
%s# To change one risk setting of a later market, add a line like this to its spec. Without
# <<: *risk, the line would replace the whole risk block.
#   risk: {<<: *risk, stopLossBps: 500}
`
	krakenComment = `# Markets that share a Kraken key sell one after another. So add this to the new item's spec:
#   venue: {kraken: {secretRef: {name: kraken-ltc}}}
`
)

// maxCoin is the length that spec.market allows an asset.
const maxCoin = 16

var marketName = regexp.MustCompile(`^[A-Z0-9]+(\.[A-Z0-9]+)*/[A-Z0-9.]{1,16}$`)

// checkMarkets returns an error unless the markets can be those of one portfolio.
func checkMarkets(markets []string) error {
	if len(markets) == 0 {
		return errors.New("--markets: expected markets such as BTC/USD,ETH/USD, found none")
	}
	_, quote, _ := strings.Cut(markets[0], "/")
	for i, market := range markets {
		switch {
		case !marketName.MatchString(market) || strings.Index(market, "/") > maxCoin || market == quote+"/"+quote:
			return fmt.Errorf("--markets: expected markets such as BTC/USD,ETH/USD, found %q", market)
		case !strings.HasSuffix(market, "/"+quote):
			return fmt.Errorf("--markets: expected one quote currency, found %s and %s", markets[0], market)
		case slices.Contains(markets[:i], market):
			return fmt.Errorf("--markets: expected each market once, found %s twice", market)
		}
	}
	return nil
}

// forMarkets turns the manifest of one agent into a List with an agent for each market, named after
// its coin. Later items refer to the first, and repeat only the name, spec.market and its aliases,
// the exchanges, and at Kraken the Secret. Markets that share a Kraken key must send their requests
// in turn, so in a crash the last one would sell late. Without markets, forMarkets returns the
// text. shares are comment lines that show how the amounts were divided.
func forMarkets(text []byte, markets []string, shares string) ([]byte, error) {
	if len(markets) == 0 {
		return text, nil
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	agent := document.Content[0]
	name := fieldAt(agent, "metadata.name")
	market := fieldAt(agent, "spec.market")
	risk := fieldAt(agent, "spec.risk")
	if name == nil || market == nil || risk == nil {
		return nil, errors.New("--markets: the template must set metadata.name, spec.market and spec.risk")
	}
	// listComment refers to these anchors, even if no item does.
	agent.Anchor = "agent"
	fieldAt(agent, "spec").Anchor = "spec"
	risk.Anchor = "risk"
	comment := strings.TrimSpace(document.HeadComment + "\n" + agent.Content[0].HeadComment)
	agent.Content[0].HeadComment = ""
	name.Value = agentNameFor(markets[0])
	name.Style = yaml.DoubleQuotedStyle // a coin may be called ON or NULL
	market.Value = markets[0]
	items := []*yaml.Node{agent}
	secret := fieldAt(agent, "spec.venue.kraken.secretRef.name")
	for _, other := range markets[1:] {
		own := map[*yaml.Node]string{name: agentNameFor(other), market: other}
		if exchanges := fieldAt(agent, "spec.oracle.exchanges"); exchanges != nil {
			own[exchanges] = "" // Few markets are listed everywhere, so an edit of one list must change no other.
		}
		if secret != nil {
			own[secret] = secret.Value + "-" + agentNameFor(other)
		}
		items = append(items, variant(agent, "agent", own))
	}
	out := bytes.NewBufferString(strings.TrimPrefix(comment+"\n", "\n") + listHeader)
	_, quote, _ := strings.Cut(markets[0], "/")
	aboutKeys := ""
	if secret != nil {
		aboutKeys = krakenComment
	}
	fmt.Fprintf(out, listComment, shares, quote, aboutKeys)
	e := yaml.NewEncoder(out)
	e.SetIndent(2)
	e.CompactSeqIndent()
	if err := errors.Join(e.Encode(map[string]any{"items": items}), e.Close()); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// agentNameFor returns the market's coin as a name, which must begin with a letter.
func agentNameFor(market string) string {
	coin, _, _ := strings.Cut(strings.ToLower(market), "/")
	coin = strings.ReplaceAll(coin, ".", "-")
	if coin[0] < 'a' {
		return "coin-" + coin
	}
	return coin
}

// fieldAt returns the value at a path of keys, or nil.
func fieldAt(n *yaml.Node, path string) *yaml.Node {
	key, rest, nested := strings.Cut(path, ".")
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value != key {
			continue
		}
		if nested {
			return fieldAt(n.Content[i+1], rest)
		}
		return n.Content[i+1]
	}
	return nil
}

// variant returns a copy of n with the scalars in values replaced, or nil if n contains none of
// them. A list in values is repeated as it is. Unchanged parts become YAML aliases into n, which
// gains the anchors. The copy keeps n's style, because kustomize fails on a flow mapping that merges
// a block with comments.
func variant(n *yaml.Node, anchor string, values map[*yaml.Node]string) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if value, ok := values[n]; ok {
		return &yaml.Node{Kind: n.Kind, Value: value, Style: n.Style, Content: n.Content}
	}
	own := &yaml.Node{Kind: n.Kind, Style: n.Style}
	if n.Kind == yaml.SequenceNode {
		for i, item := range n.Content {
			own.Content = append(own.Content, variant(item, fmt.Sprint(anchor, i), values))
		}
		if !slices.ContainsFunc(own.Content, func(item *yaml.Node) bool { return item != nil }) {
			return nil
		}
		for i, item := range own.Content { // YAML can't merge lists
			if item == nil {
				own.Content[i] = aliasOf(n.Content[i], fmt.Sprint(anchor, i))
			}
		}
		return own
	}
	for pair := range slices.Chunk(n.Content, 2) {
		key := pair[0].Value
		if value := variant(pair[1], key, values); value != nil {
			own.Content = append(own.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: key}, value)
		}
	}
	if len(own.Content) == 0 {
		return nil
	}
	// A setting that the user adds to the first oracle later must apply to all markets too.
	if len(own.Content) < len(n.Content) || anchor == "oracle" {
		own.Content = slices.Insert(own.Content, 0, &yaml.Node{Kind: yaml.ScalarNode, Value: "<<"}, aliasOf(n, anchor))
	}
	return own
}

// aliasOf returns an alias of n, which gets the anchor unless it has one.
func aliasOf(n *yaml.Node, anchor string) *yaml.Node {
	if n.Anchor == "" {
		n.Anchor = anchor
	}
	return &yaml.Node{Kind: yaml.AliasNode, Value: n.Anchor, Alias: n}
}
