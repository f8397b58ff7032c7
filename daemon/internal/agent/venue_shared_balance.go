package agent

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// This file holds the rule for which agents of a file share a quote balance: those at the same
// exchange, unless it has named different accounts for their keys. A daemon never uses another's key.
// So each preflight notes its own account in the state folder, where the others read it.

// exchangeOf returns the exchange of a Live agent, or nil.
func exchangeOf(c *config.Config) *config.ExchangeVenue {
	e, _ := c.Venue.Live.(*config.ExchangeVenue)
	return e
}

// siblingsOf returns the agents in file that share a balance with c. own is the digest of c's venue
// account, and accountOf returns another agent's digest. "" means unknown.
func siblingsOf(
	c *config.Config, file []*config.Config, own string, accountOf func(*config.Config) string,
) (all []preflight.Sibling) {
	for _, other := range file {
		e := exchangeOf(other)
		if e == nil || e.URL != c.Venue.Live.Server() || other.Paths.StateDir == c.Paths.StateDir {
			continue
		}
		account := accountOf(other)
		if account != own && account != "" && own != "" {
			continue
		}
		s := preflight.Sibling{Name: other.Name, Params: &other.Params}
		s.Unconfirmed = account != own && e.KeyFile != exchangeOf(c).KeyFile && own != ""
		s.Coin, _, _ = strings.Cut(e.Market, "/")
		if head, err := replay.Head(other.Paths.LedgerDir); err == nil {
			s.State = &head.State
		}
		all = append(all, s)
	}
	return all
}

// accountDigest hides an account's ID, which is also an address for payments.
func accountDigest(id string) string {
	if id == "" {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(id)))
}

// accountNote returns the file that names an agent's account, and the text that precedes the digest.
// That text changes with the key.
func accountNote(c *config.Config) (path, prefix string) {
	e := exchangeOf(c)
	return filepath.Join(c.Paths.StateDir, "exchange-account"), e.KeyFile.Digest(e.URL) + " "
}

// notedAccount returns the digest that an agent has noted for its current key, or "".
func notedAccount(c *config.Config) string {
	path, prefix := accountNote(c)
	text, _ := os.ReadFile(path) // without it, the account is unknown
	if digest, ok := strings.CutPrefix(string(text), prefix); ok {
		return digest
	}
	return ""
}

// findSiblings returns the daemon's preflight.Siblings.
func (d *daemon) findSiblings(c *config.Config) preflight.Siblings {
	if d.member.Config == nil || exchangeOf(c) == nil {
		return nil
	}
	return func(_ context.Context, id string) []preflight.Sibling {
		own := accountDigest(id)
		if own != "" && own != notedAccount(c) {
			path, prefix := accountNote(c)
			if err := durable.Replace(path, []byte(prefix+own)); err != nil {
				d.log.Error(err, "noting the key's account failed, so the other agents may not count this one's cash")
			}
		}
		return siblingsOf(c, d.member.Configs, own, notedAccount) //nolint:contextcheck // a replay is whole
	}
}

// Siblings finds the agents that share a balance, for preflights outside a daemon.
type Siblings struct {
	// Clock is that of the venues. Only a simulation replaces it.
	Clock loop.Clock

	file     []*config.Config
	keys     Keys
	accounts map[*config.Config]string
	// kept is the venue that Keep created for the agent keptFor.
	kept    venue.Venue
	keptFor *config.Config
}

// NewSiblings returns the Siblings among all agents of a file.
func NewSiblings(file []*config.Config) *Siblings {
	return &Siblings{Clock: loop.SystemClock(), file: file, keys: NewKeys(file), accounts: map[*config.Config]string{}}
}

// Keep returns the agent's live venue, which its preflight then uses too. So one client counts all
// calls against the rate limit.
func (s *Siblings) Keep(c *config.Config) (venue.Venue, error) {
	live, err := s.newVenue(c)
	if err == nil {
		s.kept = live
		s.keptFor = c
	}
	return live, err
}

// newVenue is like newLiveVenue. It fails if the daemon of another agent is using the key's nonce.
func (s *Siblings) newVenue(c *config.Config) (venue.Venue, error) {
	if c == s.keptFor {
		return s.kept, nil
	}
	for _, other := range s.file {
		if key := s.keys.of(c); key != nil && key == s.keys.of(other) && ledger.Locked(other.Paths.LedgerDir) {
			return nil, fmt.Errorf("the daemon of %s is using this key; restart it to check the account", other.Name)
		}
	}
	live, err := newLiveVenue(c, s.Clock)
	if err != nil {
		return nil, err
	}
	s.keys.share(c, live)
	keepCheckCount(c, live)
	return live, nil
}

func (s *Siblings) of(c *config.Config) preflight.Siblings {
	return func(ctx context.Context, id string) []preflight.Sibling {
		accountOf := func(other *config.Config) string { return s.accountOf(ctx, other) }
		return siblingsOf(c, s.file, accountDigest(id), accountOf) //nolint:contextcheck // as in findSiblings
	}
}

// accountOf returns the digest of an agent's venue account. If none is saved, it asks the exchange,
// unless a daemon is using the API key.
func (s *Siblings) accountOf(ctx context.Context, c *config.Config) string {
	if noted := notedAccount(c); noted != "" || ledger.Locked(c.Paths.LedgerDir) {
		return noted
	}
	if _, asked := s.accounts[c]; !asked {
		live, err := s.newVenue(c)
		if v, ok := live.(venue.Identifier); ok && err == nil {
			s.accounts[c] = accountDigest(v.AccountID(ctx))
		}
	}
	return s.accounts[c]
}
