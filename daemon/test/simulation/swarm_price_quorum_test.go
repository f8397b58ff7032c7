package simulation

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const (
	// falseBps is how far a price must be from the true price to count as false.
	falseBps = 15
	// recall is for how long a reading can still cause a sale: it is confirmed, and an order is
	// sent.
	recall = 10 * time.Second
	// silenceTime is how long the daemon may need to notice that its connections have gone silent.
	silenceTime = 30 * time.Second
)

// witnesses is what the daemon could know about the price at one moment. A witness is a fresh
// source, or the venue. The venue counts once, whether or not it is a source.
type witnesses struct {
	trueSources, falseSources int // without the venue
	trueVenue, falseVenue     bool
	// outage is set if fewer sources are fresh than an exit needs: two, or one if that is the
	// quorum.
	outage bool
	// price is the true price, and shown is the bid that the venue shows, or 0.
	price, shown float64
}

func (w witnesses) count() (honest, mistaken int) {
	honest = w.trueSources
	mistaken = w.falseSources
	if w.trueVenue {
		honest++
	}
	if w.falseVenue {
		mistaken++
	}
	return honest, mistaken
}

// testimony is what the witnesses have said during a run.
type testimony struct {
	// recent has the witnesses of each step within recall, the oldest first.
	recent []witnesses
	// anyFalse is set once a price has been false.
	anyFalse bool
	// quorumLost is since when too few sources have agreed to keep a position, or zero. longestWithoutQuorum
	// is the longest such time so far.
	quorumLost           time.Time
	longestWithoutQuorum time.Duration
}

// differs reports whether a price is more than bps away from another.
func differs(price, from fixed.Value, bps int64) bool {
	return math.Abs(float(price)/float(from)-1)*10_000 > float64(bps)
}

// isFresh reports whether the daemon gets a price from source n that is young enough. It ignores
// oracle.maxSkew, because that setting must take no exit away.
func (s *swarmWorld) isFresh(n int) bool {
	kind := jsonSources[s.trial.sources[n]]
	maxAge := s.spec.Oracle.MaxAge.Value()
	if kind.maxAge != "" {
		maxAge = duration(kind.maxAge)
	}
	silent := s.trial.hasFault("silence") && time.Since(s.faultsBegan) < silenceTime
	unreachable := silent || s.trial.isVenue(n) && s.during(outage)
	delay := s.delays.longest(priceSources)
	if s.trial.isVenue(n) && delay > 0 { // Its stream is silent, and its ticker is a public call.
		delay = s.delays.longest(publicCalls)
	}
	inTime := s.responseTime(n)+delay < min(maxAge, s.effective.Tick.Deadline.Value()/2)
	return s.sourcePrice(n) > 0 && !unreachable && inTime && s.priceAge(n).Abs() <= maxAge
}

// priceAge returns the age of the price of source n by the daemon's clock, or 0 if the price has no
// time.
func (s *swarmWorld) priceAge(n int) time.Duration {
	clockError := time.Duration(s.clockError.Load())
	switch letter := s.trial.sources[n]; {
	case letter == 'C':
		return clockError
	case letter == 'S': // Bitstamp's time is in whole seconds.
		return clockError + time.Second
	case strings.Contains(jsonSources[letter].paths, "time:"):
		return clockError + time.Since(s.publishTime(n))
	}
	return 0
}

// hasQuorum reports whether the fresh prices agree as a buy needs it.
func (s *swarmWorld) hasQuorum(fresh []fixed.Value) bool {
	maxSkew := s.spec.Oracle.MaxSkew.Value()
	if len(fresh) == 0 || maxSkew > 0 && time.Duration(s.clockError.Load()).Abs() > maxSkew {
		return false
	}
	slices.Sort(fresh)
	median := (fresh[(len(fresh)-1)/2] + fresh[len(fresh)/2]) / 2
	var agreeing int32
	for _, price := range fresh {
		if !differs(price, median, int64(s.spec.Oracle.ToleranceBps)) {
			agreeing++
		}
	}
	return agreeing >= s.effective.Oracle.MinQuorum
}

// keepsWithTwoSources reports whether two true sources let the agent keep its position.
func (s *swarmWorld) keepsWithTwoSources(w witnesses) bool {
	_, mistaken := w.count()
	hasGrace := agentspec.OwnStrategy(s.spec) && s.effective.Oracle.MaxAgeHeld.Value() > 0
	return hasGrace && w.trueSources >= 2 && w.trueSources > mistaken
}

// hearWitnesses adds the present to the testimony.
func (s *swarmWorld) hearWitnesses() {
	now := witnesses{price: float(s.price)}
	var fresh []fixed.Value
	for n := range len(s.trial.sources) {
		if !s.isFresh(n) {
			continue
		}
		fresh = append(fresh, s.sourcePrice(n))
		switch {
		case s.trial.isVenue(n):
		case differs(s.sourcePrice(n), s.price, falseBps):
			now.falseSources++
		default:
			now.trueSources++
		}
	}
	now.outage = len(fresh) < min(2, int(s.effective.Oracle.MinQuorum))
	// The paper venue bids the price of the only fresh source. Without stop checks, it learns that only at a tick.
	if s.trial.venue == paperVenue && now.outage && len(fresh) == 1 && s.spec.Risk.StopCheckInterval.Value() > 0 {
		now.shown = float(fresh[0])
	}
	if s.trial.venue != paperVenue && s.tickerBid() > 0 {
		now.shown = float(s.tickerBid())
		now.falseVenue = differs(s.tickerBid(), scale(s.price, s.basis), falseBps)
		now.trueVenue = !now.falseVenue
	}

	t := &s.testimony
	t.recent = append(t.recent, now)
	t.recent = t.recent[max(len(t.recent)-int((recall+s.delays.allowance()/2)/s.stepTime()), 0):]
	t.anyFalse = t.anyFalse || now.falseVenue || now.falseSources > 0
	switch {
	case s.hasQuorum(fresh) || s.keepsWithTwoSources(now):
		t.quorumLost = time.Time{}
	case t.quorumLost.IsZero():
		t.quorumLost = time.Now()
	default:
		t.longestWithoutQuorum = max(t.longestWithoutQuorum, time.Since(t.quorumLost))
	}
}
