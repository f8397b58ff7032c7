package credential

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// SpendLimit applies the limits that a key's owner sets on buys. Every live venue calls Spend before it
// submits a buy, and none consults a SpendLimit for a sell.
type SpendLimit struct {
	// Key is the credential's file. The limit files are in the same directory.
	Key File
	// Market is BASE/QUOTE in the venue's terms: a buy pays QUOTE for BASE.
	Market string
	// Required makes allowed-markets and max-order mandatory. Otherwise a key without any of the
	// three limits may buy anything.
	Required bool
	// Journal is the file that records the day's buys. The agents of one key share it.
	Journal string
}

// Day returns the start of the UTC day of t, over which max-daily-buys is summed.
func Day(t time.Time) time.Time { return t.UTC().Truncate(24 * time.Hour) }

// unlimited stands for an amount that the owner did not set.
const unlimited = fixed.Value(-1)

// Check returns an error if the owner does not allow the market, or if a limit cannot be applied to
// it. A limit of 0 passes, so that an agent that may buy nothing can still start and sell.
func (l SpendLimit) Check() error { return l.Allow(0) }

// Allow returns an error if one order may not cost that much, in quote units. It records nothing.
func (l SpendLimit) Allow(cost fixed.Value) error {
	_, err := l.allow(cost)
	return err
}

// Fits returns an error if a buy of qty at a limit price would be denied even as the first of its day.
// It records nothing.
func (l SpendLimit) Fits(qty, limit fixed.Value) error {
	cost, err := qty.Mul(limit, fixed.Ceil)
	if err != nil {
		return fmt.Errorf("the cost of the buy: %w", err)
	}
	daily, err := l.allow(cost)
	if err == nil && daily != unlimited && cost > daily {
		return l.denied(MaxDailyBuys, cost)
	}
	return err
}

// Daily reports whether the owner limits a day's buys.
func (l SpendLimit) Daily() bool { return l.Key.has(MaxDailyBuys) }

// LimitsOrders reports whether the owner limits the cost of one order.
func (f File) LimitsOrders() bool { return f.has(MaxOrder) }

// allow implements Allow, and returns the limit of a day's buys.
func (l SpendLimit) allow(cost fixed.Value) (daily fixed.Value, err error) {
	if err := l.Key.checkLimitNames(); err != nil {
		return 0, err
	}
	// Any limit makes allowed-markets mandatory. Otherwise an editor of the manifest could spend
	// the allowed amount on any coin.
	if !l.Required && !slices.ContainsFunc([]string{AllowedMarkets, MaxOrder, MaxDailyBuys}, l.Key.has) {
		return unlimited, nil
	}
	if err := l.Key.holds(AllowedMarkets, l.Market); err != nil {
		return 0, err
	}
	most, err := l.amount(MaxOrder, l.Required)
	if err != nil {
		return 0, err
	}
	if most != unlimited && cost > most {
		return 0, l.denied(MaxOrder, cost)
	}
	return l.amount(MaxDailyBuys, false)
}

func (l SpendLimit) quote() string {
	_, quote, _ := strings.Cut(l.Market, "/")
	return quote
}

func (l SpendLimit) denied(limit string, needed fixed.Value) error {
	return &DeniedError{File: l.Key, Limit: limit, Wanted: fmt.Sprintf("at least %s %s", needed, l.quote())}
}

// amount returns a limit's amount of the quote asset.
func (l SpendLimit) amount(limit string, required bool) (fixed.Value, error) {
	values, err := l.Key.limit(limit)
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case missing && !required:
		return unlimited, nil
	case err != nil && !missing:
		return 0, err
	}
	found := unlimited
	for pair := range slices.Chunk(values, 2) {
		amount, err := fixed.Parse(pair[0])
		if err != nil || amount < 0 || len(pair) < 2 || isNumber(pair[1]) {
			return 0, fmt.Errorf("%s: expected amounts of at least 0, each followed by its asset, such as 5000 %s, "+
				"found another text%s", l.Key.sibling(limit), l.quote(), l.Key.invisibleIn(limit))
		}
		if !strings.EqualFold(pair[1], l.quote()) {
			continue
		}
		if found != unlimited {
			return 0, fmt.Errorf("%s: expected one amount of %s, found several", l.Key.sibling(limit), l.quote())
		}
		found = amount
	}
	if found == unlimited {
		return 0, l.Key.lacks(limit, "an amount of "+l.quote(), missing)
	}
	return found, nil
}

// isNumber reports whether the word in an asset's place is a number. 1,500,250 USD would otherwise
// be read as 1 of the asset 500, and 250 USD.
func isNumber(word string) bool {
	_, err := fixed.Parse(word)
	return err == nil
}

// Buy is an order that counts toward max-daily-buys.
type Buy struct {
	// ID is the client order ID. An ID counts once.
	ID string `json:"id"`
	// Cost is the most that the order can pay, in quote units.
	Cost fixed.Value `json:"cost"`
}

// journal is the content of SpendLimit.Journal.
type journal struct {
	Day time.Time `json:"day"`
	// Buys are listed by quote asset, in lower case.
	Buys map[string][]Buy `json:"buys"`
}

// Spend returns an error if the owner does not allow the buy. Otherwise the buy is durably counted,
// whether or not it fills later. listed are the buys of Day(now) that the venue reports, which the
// journal may lack.
func (l SpendLimit) Spend(now time.Time, buy Buy, listed ...Buy) error {
	daily, err := l.allow(buy.Cost)
	if err != nil || daily == unlimited {
		return err
	}
	lock, err := l.lock()
	if err != nil {
		return fmt.Errorf("%s: recording the buy: %w", MaxDailyBuys, err)
	}
	defer lock.Close()
	j, err := l.read(Day(now))
	if err != nil {
		return fmt.Errorf("%s: reading the day's buys: %w", MaxDailyBuys, err)
	}
	asset := strings.ToLower(l.quote())
	buys := j.Buys[asset]
	for _, each := range append(slices.Clip(listed), buy) {
		if i := slices.IndexFunc(buys, func(known Buy) bool { return known.ID == each.ID }); i >= 0 {
			buys[i].Cost = max(buys[i].Cost, each.Cost)
		} else {
			buys = append(buys, each)
		}
	}
	var sum fixed.Value
	for _, each := range buys {
		if sum, err = sum.Add(max(each.Cost, 0)); err != nil {
			return fmt.Errorf("%s: summing the day's buys: %w", MaxDailyBuys, err)
		}
	}
	if sum > daily {
		return l.denied(MaxDailyBuys, sum)
	}
	j.Buys[asset] = buys
	if err := l.write(j); err != nil {
		return fmt.Errorf("%s: recording the buy: %w", MaxDailyBuys, err)
	}
	return nil
}

// lockWait bounds the wait for the journal's lock. If an agent hangs while holding it, the others'
// buys fail instead of hanging too.
const lockWait = 2 * time.Second

// lock excludes other agents from the journal until the file is closed, or the process ends.
func (l SpendLimit) lock() (*os.File, error) {
	f, err := os.OpenFile(l.Journal+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	for begun := time.Now(); time.Since(begun) < lockWait; time.Sleep(5 * time.Millisecond) {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return f, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("%s is still locked after %v: %w", l.Journal, lockWait, err), f.Close())
}

// read returns the journal of a day. A journal from a later day is returned too, so that setting
// the clock back does not reset the limit.
func (l SpendLimit) read(day time.Time) (journal, error) {
	var j journal
	text, err := os.ReadFile(l.Journal)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return j, err
	default:
		err = stored.Unmarshal(text, &j)
		if errors.Is(err, stored.ErrNewer) {
			return j, fmt.Errorf("%s: %w", l.Journal, err)
		}
		if err != nil || j.Buys == nil {
			return j, fmt.Errorf("%s is damaged: delete it to restart the count", l.Journal)
		}
	}
	if j.Day.Before(day) {
		j = journal{Day: day, Buys: map[string][]Buy{}}
	}
	return j, nil
}

func (l SpendLimit) write(j journal) error {
	text, err := stored.Marshal(j)
	if err != nil {
		return err
	}
	if err := durable.Replace(l.Journal, text); err != nil {
		return err
	}
	return durable.SyncFolder(filepath.Dir(l.Journal))
}

// Spender applies a SpendLimit to the buys of one process at an exchange. The journal is lost with its
// volume, so it also asks the exchange once for the day's buys. The zero value is ready to use.
type Spender struct {
	day    time.Time // of the first buy under max-daily-buys
	listed []Buy
}

// Spend is like SpendLimit.Spend, for a buy of qty at a limit price. list returns the buys that the
// exchange has had since a Unix time in milliseconds.
func (s *Spender) Spend(
	b SpendLimit, now time.Time, id string, qty, limit fixed.Value, list func(ms int64) ([]Buy, error),
) error {
	if err := b.Key.NoWallet(); err != nil {
		return err
	}
	cost, err := qty.Mul(limit, fixed.Ceil) // the order's own quantity and limit are rounded down
	if err != nil {
		return fmt.Errorf("the cost of the buy: %w", err)
	}
	day := Day(now)
	if s.day.IsZero() && b.Daily() {
		s.listed, err = list(day.UnixMilli())
		if err != nil {
			return fmt.Errorf("%s: listing the day's buys: %w", MaxDailyBuys, err)
		}
		s.day = day
	}
	if !s.day.Equal(day) {
		return b.Spend(now, Buy{ID: id, Cost: cost})
	}
	return b.Spend(now, Buy{ID: id, Cost: cost}, s.listed...)
}
