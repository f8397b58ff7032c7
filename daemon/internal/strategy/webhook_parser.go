package strategy

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file parses the body of a webhook. The body alone decides its format, because many senders
// can't set a content type.

// example is what errors show to a sender.
const example = `{"want": "long", "id": "a-new-one", "why": "because"}`

// exitMarketKeys are the keys under which senders name the market of an exit. A long has only the first,
// because it is refused for any unknown key.
var exitMarketKeys = []string{"market", "ticker", "symbol", "pair"}

// errOtherBuy marks the refusal of a long for another market, which leaves no position unguarded.
var errOtherBuy = errors.New("nothing is bought")

// ParsePushed parses a pushed proposal for an agent whose market is unknown. Errors name the invalid field.
func ParsePushed(body []byte) (core.Proposal, error) { return parsePushed(body, "") }

// parsePushed parses a JSON object, the fields of a form, or the one word of an exit. market is the
// agent's, or "" if it has none.
func parsePushed(body []byte, market string) (core.Proposal, error) {
	body = plainText(body)
	s, broken := decodePushed(body)
	if broken != nil {
		if s = salvageExit(body); s == nil {
			return core.Proposal{}, broken
		}
		if s["id"] != nil { // A quote may have cut it down to the ID of another signal.
			s["id"] = SubstituteID(body)
		}
	}
	keys := []string{"id", "market", "previous"}
	if want, _ := s.want(); want != core.Long { // The proposal reports an invalid want.
		keys = append([]string{"id", "previous"}, exitMarketKeys...)
	}
	p, err := s.proposal(keys...)
	if errors.Is(err, errWant) {
		want, _ := s.text("want") // It is a string, or missing.
		return core.Proposal{}, fmt.Errorf("%w, found %s; an example proposal is %s", err, quoted(want), example)
	}
	if err != nil {
		return core.Proposal{}, err
	}
	if err := s.checkMarket(p.Want, market); err != nil {
		return core.Proposal{}, err
	}
	var idErr error
	p.ID, idErr = s.id()
	if p.Want != core.Long {
		if fault := cmp.Or(broken, idErr); fault != nil {
			p.Ignored = shorten(fault.Error())
		}
		return p, nil
	}
	if idErr != nil {
		return core.Proposal{}, idErr
	}
	return s.entry(&p)
}

// decodePushed returns the fields of a body.
func decodePushed(body []byte) (signal, error) {
	if bytes.HasPrefix(bytes.TrimLeft(body, "\"'[ \r\n\t"), []byte("{")) {
		s, err := decodeSignal(body)
		if err != nil {
			return nil, fmt.Errorf("invalid JSON, expected a body such as %s (%.200w)", example, err)
		}
		return s, nil
	}
	if bytes.HasPrefix(body, []byte("--")) {
		s, err := decodeMultipart(body)
		if err != nil {
			return nil, fmt.Errorf("invalid multipart form (%.200w)", err)
		}
		return s, nil
	}
	if word := (signal{"want": plainWord(string(bytes.Trim(body, `"'`)))}); word.isExit() {
		return word, nil
	}
	return decodeForm(string(body)), nil
}

// id returns the signal's ID, or "" if it has none. A text that can't be an ID gets a substitute,
// which is returned with the error.
func (s signal) id() (string, error) {
	id, err := s.text("id")
	if number, ok := s["id"].(json.Number); ok {
		id, err = number.String(), nil
	}
	if len(id) > maxID || !utf8.ValidString(id) ||
		strings.ContainsFunc(id, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return SubstituteID([]byte(id)), fmt.Errorf("id: expected at most %d printable bytes, found %s",
			maxID, quoted(id))
	}
	return id, err
}

// SubstituteID returns a valid ID in place of an invalid one. A retry gets the same ID, so it can't sell
// a later position.
func SubstituteID(invalid []byte) string {
	digest := sha256.Sum256(invalid)
	return fmt.Sprintf("%x", digest[:16])
}

// checkMarket fails if the signal names a market, and that may be another one than the agent's.
func (s signal) checkMarket(want core.Want, market string) error {
	if want != core.Long {
		return s.checkExitMarket(market)
	}
	named, err := s.text("market")
	switch {
	case s["market"] == nil:
		return nil
	case err != nil:
		return err
	case market == "":
		return fmt.Errorf("market: expected none, because the agent has no spec.market, found %s", quoted(named))
	case NamesMarket(named, market):
		return nil
	}
	return fmt.Errorf("market: expected %s, found %s, so %w", market, quoted(named), errOtherBuy)
}

// checkExitMarket is checkMarket for a signal that may sell. A value that names no market at all must not
// keep a position open.
func (s signal) checkExitMarket(market string) error {
	for _, key := range exitMarketKeys {
		switch s[key].(type) {
		case string, badlyEncoded, conflict:
		default:
			continue
		}
		named, err := s.text(key)
		if err != nil {
			return err
		}
		if market != "" && namesOtherMarket(named, market) {
			return fmt.Errorf("%s: expected %s, found %s, so nothing is sold", key, market, quoted(named))
		}
	}
	return nil
}

// entry returns the long p, or a keep if the sender was long before. TradingView reports the position
// after each order, which is still long after a partial sale.
func (s signal) entry(p *core.Proposal) (core.Proposal, error) {
	previous, err := s.text("previous")
	if err != nil {
		return core.Proposal{}, err
	}
	switch word := plainWord(previous); {
	case s["previous"] == nil || word == "flat" || word == "short":
		return *p, nil
	case word == "long":
		return core.Proposal{Want: core.Keep, ID: p.ID, Why: p.Why, Stop: p.Stop, Target: p.Target}, nil
	}
	return core.Proposal{}, fmt.Errorf("previous: expected long, flat or short, found %s", quoted(previous))
}

// quoted quotes and truncates a sender's value for an error.
func quoted(s string) string {
	if s == "" {
		return "nothing"
	}
	return strconv.Quote(s[:min(len(s), maxID)])
}
