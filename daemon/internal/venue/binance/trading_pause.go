package binance

import (
	"cmp"
	"strings"
	"time"
)

// This file holds the rule for a pause of trading through the API, as during an upgrade of the exchange.
// The symbol's status stays TRADING, and only the refusal of an order or a cancel shows the pause.
//
// The market then counts as closed, until an order or a cancel succeeds or pauseAge has passed. An exit
// is still tried as often as ever, because nothing else would show that the pause is over.

const (
	// pauseMessage is in the exchange's list of messages for the codes -2010 and -2011.
	pauseMessage = "Rest API trading is not enabled"
	// pauseAge exceeds the time between two tries of an exit.
	pauseAge = time.Minute
)

// notePause takes the result of an order or a cancel.
func (d *driver) notePause(err error) {
	switch {
	case err == nil:
		d.pausedAt = time.Time{}
	case strings.Contains(failureOf(err).text, pauseMessage):
		d.pausedAt = d.now()
	}
}

// marketStatus returns "" while the market is open, and otherwise why it is closed.
func (d *driver) marketStatus() string {
	if d.within(d.pausedAt, pauseAge) {
		return cmp.Or(d.symbol.closed(), "paused for the API")
	}
	return d.symbol.closed()
}
