package simulation

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var (
	sweepFlag = flag.String("sweep", "", "run the changes whose \"VENUE PLOT ALTERATION MEMBER\" matches this `regexp`")
	aloneFlag = flag.Bool("alone", false, "with -sweep, give each member that is not needed its own runs too")
)

var sweptVenues = []string{"kraken", "binance"}

// sweepCase is one run of the daemon.
type sweepCase struct {
	venue string
	plot  plot
	change
}

func (c sweepCase) String() string {
	return fmt.Sprintf("%s %s %s %s", c.venue, c.plot.name, c.how, c.members[0])
}

func (c sweepCase) with(members ...member) sweepCase {
	c.members = members
	return c
}

func isNeeded(venue string, m member) bool {
	endpoint, path, _ := strings.Cut(string(m), " ")
	return slices.Contains(strings.Fields(needed[venue][endpoint]), path)
}

// censuses has the results of censusOf.
var censuses = map[string]census{}

// censusOf returns the members that a plot meets when nothing is changed.
func censusOf(t *testing.T, venue string, p plot) census {
	if censuses[venue+p.name] == nil {
		defer func(trace bool) { *traceFlag = trace }(*traceFlag)
		*traceFlag = false
		seen := census{}
		harms := runAltered(t, venue, seen.note, func(x *alteredExchange) {
			p.play(x)
			x.note(extraMessages, x.ownerKnows()) // it would excuse a missing message
		})
		if len(harms) > 0 {
			t.Fatalf("%s %s without a change: expected no harm, found %v", venue, p.name, harms)
		}
		censuses[venue+p.name] = seen
	}
	return censuses[venue+p.name]
}

// sweepCases returns a case for each change of a needed member, or with alone of any member. The
// others are changed in groups. A group has one depth, so that no member hides another.
func sweepCases(t *testing.T, alone bool) (cases []sweepCase) {
	selected := regexp.MustCompile(*sweepFlag)
	for _, venue := range sweptVenues {
		for _, p := range plots {
			for _, how := range alterations {
				c := sweepCase{venue, p, change{how: how}}
				groups := map[int][]member{}
				for _, m := range slices.Sorted(maps.Keys(censusOf(t, venue, p)[how])) {
					switch depth := strings.Count(string(m), "."); {
					case !selected.MatchString(c.with(m).String()):
					case alone || isNeeded(venue, m):
						cases = append(cases, c.with(m))
					default:
						groups[depth] = append(groups[depth], m)
					}
				}
				for _, depth := range slices.Sorted(maps.Keys(groups)) {
					cases = append(cases, c.with(groups[depth]...))
				}
			}
		}
	}
	return cases
}

// sweep collects the results of cases.
type sweep struct {
	t             *testing.T
	runs, changes int
	// found has the cases of each harm, by venue and member.
	found   map[harm]map[string][]sweepCase
	harmful map[string]bool
	// rehearsals has the harms of the rehearsal with each change.
	rehearsals map[string]map[harm]bool
}

func runSweep(t *testing.T, cases []sweepCase) *sweep {
	s := &sweep{
		t: t, found: map[harm]map[string][]sweepCase{}, harmful: map[string]bool{},
		rehearsals: map[string]map[harm]bool{},
	}
	for _, c := range cases {
		s.changes += len(c.members)
		s.run(c)
	}
	t.Log(s)
	return s
}

// run halves a group that does harm, until it has the members that do so alone.
func (s *sweep) run(c sweepCase) {
	i := slices.IndexFunc(c.members, func(m member) bool { return s.harmful[c.venue+" "+string(m)] })
	if i >= 0 && len(c.members) > 1 {
		s.run(c.with(c.members[i]))
		s.run(c.with(slices.Concat(c.members[:i], c.members[i+1:])...))
		return
	}
	name := c.venue + " " + string(c.members[0])
	if !c.plot.late && slices.ContainsFunc(s.found[noBuy][name], func(o sweepCase) bool { return o.how == c.how }) {
		return // the plots differ only after the buy
	}
	s.runs++
	harms := runAltered(s.t, c.venue, c.apply, c.plot.play)
	if len(harms) == 0 {
		return
	}
	if half := len(c.members) / 2; half > 0 {
		s.run(c.with(c.members[:half]...))
		s.run(c.with(c.members[half:]...))
		return
	}
	if harms[unguarded] {
		maps.Copy(harms, s.rehearse(c))
	}
	s.harmful[name] = true
	for h := range harms {
		if s.found[h] == nil {
			s.found[h] = map[string][]sweepCase{}
		}
		s.found[h][name] = append(s.found[h][name], c)
	}
	found := slices.Sorted(maps.Keys(harms))
	if slices.ContainsFunc(forbiddenHarms, func(h harm) bool { return harms[h] }) {
		s.t.Errorf("%s: expected a safe run, found %q", c, found)
	} else if !isNeeded(c.venue, c.members[0]) {
		s.t.Errorf("%s: expected no harm from a member that is not needed, found %q", c, found)
	}
}

func (s *sweep) rehearse(c sweepCase) map[harm]bool {
	key := fmt.Sprint(c.venue, c.change)
	if s.rehearsals[key] == nil {
		s.rehearsals[key] = runAltered(s.t, c.venue, c.apply, func(x *alteredExchange) {
			x.note(unrehearsed, x.rehearse() == nil)
		})
	}
	return s.rehearsals[key]
}

// String returns the table of results.
func (s *sweep) String() string {
	lines := []string{fmt.Sprintf("%d changes in %d runs, and %d rehearsals", s.changes, s.runs, len(s.rehearsals))}
	for _, h := range slices.Concat(forbiddenHarms, countedHarms) {
		byMember := s.found[h]
		runs := len(slices.Concat(slices.Collect(maps.Values(byMember))...))
		lines = append(lines, fmt.Sprintf("%s: %d runs of %d members", h, runs, len(byMember)))
		for _, name := range slices.Sorted(maps.Keys(byMember)) {
			var ways, where []string
			for _, c := range byMember[name] {
				ways = append(ways, string(c.how))
				where = append(where, c.plot.name)
			}
			slices.Sort(ways)
			lines = append(lines, fmt.Sprintf("  %s %v in %v", name, slices.Compact(ways), slices.Compact(where)))
		}
	}
	return strings.Join(lines, "\n")
}

func TestSweep(t *testing.T) {
	if *sweepFlag != "" {
		runSweep(t, sweepCases(t, *aloneFlag))
		return
	}
	var sample []sweepCase
	for chunk := range slices.Chunk(sweepCases(t, false), tier.Size(t, 97, 13)) {
		sample = append(sample, chunk[len(chunk)-1])
	}
	runSweep(t, tier.QuarterOf(t, sample))
}

func TestSweepLong(t *testing.T) {
	tier.Long(t)
	TestSweep(t)
}

func TestSweepOfEachMemberLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	harmful := runSweep(t, sweepCases(t, true)).harmful
	for venue, endpoints := range needed {
		for endpoint, paths := range endpoints {
			for path := range strings.FieldsSeq(paths) {
				if name := venue + " " + endpoint + " " + path; !harmful[name] {
					t.Errorf("%s is listed as needed, but no change of it does harm", name)
				}
			}
		}
	}
}

func TestSweepCoversTheTranscripts(t *testing.T) {
	for _, venue := range sweptVenues {
		// A real exchange has further members, which no fake sends.
		path := filepath.Join("../../internal/venue/transcript/testdata", "simulated-"+venue+".json")
		var file transcript.File
		check(json.Unmarshal(must(os.ReadFile(path)), &file))
		recorded := census{}
		for _, call := range file.Calls {
			for _, r := range call.Requests {
				rewrite(r.Endpoint, r.Body, recorded.note)
			}
		}
		for _, m := range slices.Sorted(maps.Keys(recorded[dropped])) {
			if !slices.ContainsFunc(plots, func(p plot) bool { return censusOf(t, venue, p)[dropped][m] }) {
				t.Errorf("%s: expected a plot that meets %s, found none", venue, m)
			}
		}
	}
}

func TestSweepPassesTheRehearsalWithoutAChange(t *testing.T) {
	for _, venue := range sweptVenues {
		var err error
		harms := runAltered(t, venue, change{}.apply, func(x *alteredExchange) { err = x.rehearse() })
		if err != nil || len(harms) > 0 {
			t.Errorf("%s: expected the rehearsal to pass, found %v and %v", venue, err, harms)
		}
	}
}
