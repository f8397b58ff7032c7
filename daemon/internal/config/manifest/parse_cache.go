package manifest

import (
	"bytes"
	"cmp"
	"path/filepath"
	"reflect"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Cache parses a file once, however many of its agents a command asks about. Each call compares the
// file's text with the parsed one, so a long-lived caller sees every edit. The zero value is empty,
// and any goroutine may use it.
type Cache struct {
	mu     sync.Mutex
	byPath map[string]*parsedFile
	parses int
}

// parsedFile is the result of parsePortfolio for a text on a machine.
type parsedFile struct {
	text      []byte
	machine   config.Machine
	portfolio *Portfolio
	err       error
}

// Parses returns how many texts have been parsed.
func (c *Cache) Parses() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.parses
}

// Locate is the function [Locate].
func (c *Cache) Locate(path string, m config.Machine) (config.Machine, []agentspec.Identity, error) {
	p, err := c.shared(path, m)
	if err != nil {
		return locateInvalid(path, m, err)
	}
	ids, err := each(p.Agents, (*File).identity)
	return p.Agents[0].Machine, ids, err
}

// Select is [ReadPortfolio] followed by [Portfolio.Select]. The result belongs to the caller.
func (c *Cache) Select(path string, m config.Machine, selector string) (*Portfolio, error) {
	p, err := c.shared(path, m)
	if err == nil {
		p, err = p.Select(selector)
	}
	if err != nil {
		return nil, err
	}
	return p.copyAt(path), nil
}

// shared returns the file's portfolio, which nobody may change.
func (c *Cache) shared(path string, m config.Machine) (*Portfolio, error) {
	text, err := readFile(path)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.byPath[path]; known != nil && known.isOf(text, m) {
		return known.portfolio, known.err
	}
	parsed := c.copyOfAnother(path, text, m)
	if parsed == nil {
		c.parses++
		parsed = &parsedFile{text: text, machine: m}
		parsed.portfolio, parsed.err = parsePortfolio(path, text, m)
	}
	if c.byPath == nil {
		c.byPath = map[string]*parsedFile{}
	}
	c.byPath[path] = parsed
	return parsed.portfolio, parsed.err
}

// copyOfAnother returns the result of a valid YAML file that differs only in its name, or nil. Each
// agent of a portfolio keeps such a copy of the whole file.
func (c *Cache) copyOfAnother(path string, text []byte, m config.Machine) *parsedFile {
	for other, known := range c.byPath {
		sameFolder := cmp.Or(m.Dir, filepath.Dir(path)) == cmp.Or(m.Dir, filepath.Dir(other))
		if known.err == nil && sameFolder && !isTOML(path) && !isTOML(other) && known.isOf(text, m) {
			return &parsedFile{text: known.text, machine: m, portfolio: known.portfolio.copyAt(path)}
		}
	}
	return nil
}

func (p *parsedFile) isOf(text []byte, m config.Machine) bool {
	return bytes.Equal(p.text, text) && reflect.DeepEqual(p.machine, m)
}

// copyAt returns a copy whose errors name the file at path. It shares only what no method changes.
func (p *Portfolio) copyAt(path string) *Portfolio {
	copied := &Portfolio{Text: p.Text}
	for _, f := range p.Agents {
		own := *f
		own.origin.File = path
		own.accepted = nil
		copied.Agents = append(copied.Agents, &own)
	}
	return copied
}
