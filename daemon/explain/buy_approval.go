package explain

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// The help of approve and deny, in taud and in kubectl tau.
const (
	ApproveShort = "Approve the buy that waits under an ID"
	ApproveLong  = "Approve a buy of an agent that has risk.approval. The status and the notification show its ID.\n" +
		"The agent buys at once if the price is within risk.approval.bandBps of the price in the request.\n" +
		"At worst, you pay that much more, plus economics.slippageBpsLimit.\n" +
		"An approval is good for this one buy. The ledger records your user name, but does not verify it."
	DenyShort = "Deny the buy that waits under an ID"
	DenyLong  = "Deny a buy that waits for your approval, or that you approved and that still waits for its price.\n" +
		"The agent does not ask again until the request would have expired, unless a webhook or an\n" +
		"AI client sends a new proposal."
)

// NoSuchBuy explains in a clause why no buy can be approved or denied under an ID. It omits the ID of
// another waiting buy, so that nobody approves a buy that they have not seen.
func NoSuchBuy(id string, anotherWaits bool) string {
	if anotherWaits {
		return fmt.Sprintf("no buy with the ID %q is waiting, but the status shows one with another ID", id)
	}
	return "no buy is waiting for approval"
}

// Question asks for the approval of a buy, as in "Buy 224 USD of XRP?". Its arguments are decimals.
func (u Units) Question(quantity, price string) string {
	qty, qtyErr := fixed.Parse(quantity)
	ask, askErr := fixed.Parse(price)
	value, err := qty.Mul(ask, fixed.Floor)
	switch {
	case qtyErr != nil || askErr != nil || err != nil:
		return "Buy " + u.Quantity(quantity) + "?"
	case u.Base == "":
		return "Buy for " + u.money(value) + "?"
	}
	return "Buy " + u.money(value) + " of " + u.Base + "?"
}

// Terms describes what an approval permits. Its arguments are decimals.
func (u Units) Terms(quantity, price, worstPrice string) string {
	return fmt.Sprintf("%s at about %s (at most %s)", u.Quantity(quantity), u.Price(price), u.Price(worstPrice))
}

// longestExcerpt is the most bytes of an Excerpt: about four lines on a phone.
const longestExcerpt = 160

// Excerpt reduces a strategy's text to one short line of words, numbers and plain punctuation. It
// removes quotation marks, @-mentions and links, so the quoted text can't pose as the daemon's own.
func Excerpt(text string) string {
	runes := []rune(" " + strings.Map(plainOrSpace, text) + " ")
	var out []rune
	dotted := false // whether the number so far has a dot
	for i := 1; i < len(runes)-1; i++ {
		r := runes[i]
		before := runes[i-1]
		after := runes[i+1]
		inWord := unicode.IsLetter(before) && unicode.IsLetter(after)
		inHost := unicode.IsLetter(after) || dotted && unicode.IsDigit(after)
		switch {
		case r == '\'' && !inWord: // it may pass for a quotation mark
		case unicode.IsMark(before) && unicode.IsMark(r) && unicode.IsMark(after): // a pile covers other lines
		case r == ':' && after == '/', r == '.' && inHost: // an app would make a link of it
			out = append(out, r, ' ')
		default:
			out = append(out, r)
		}
		dotted = r == '.' || dotted && unicode.IsDigit(r)
	}
	return clip.Bytes(strings.Join(strings.Fields(string(out)), " "), longestExcerpt)
}

// plainOrSpace returns r if an Excerpt may have it, and a space otherwise.
func plainOrSpace(r rune) rune {
	switch {
	case r == '’':
		return '\''
	case unicode.In(r, unicode.Lm, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector):
		return ' ' // these letters and marks look like quotation marks, or are blank
	case unicode.In(r, unicode.L, unicode.M, unicode.N, unicode.Sc, unicode.Pd),
		strings.ContainsRune(".,:;!?%&()+−/<=>≤≥_'…", r):
		return r
	}
	return ' '
}

// quote marks an Excerpt as the strategy's words.
func quote(excerpt string) string { return "“" + excerpt + "”" }

// Quotation formats an Excerpt as the reason for a request, or returns "" if it is empty. The
// caller must append nothing on the same line.
func Quotation(excerpt string) string {
	if excerpt == "" {
		return ""
	}
	return "Reason: " + quote(excerpt)
}

// deniedUntil describes the block ApprovalDenied, which ends at a Unix time in milliseconds.
func deniedUntil(ms int64) string {
	return "the last buy was denied, and the agent does not ask for approval again before " + timeOfDay(ms)
}

// timeOfDay formats a Unix time in milliseconds.
func timeOfDay(ms int64) string {
	seconds := ms / 1000
	return fmt.Sprintf("%02d:%02d:%02d UTC", seconds/3600%24, seconds/60%60, seconds%60)
}
