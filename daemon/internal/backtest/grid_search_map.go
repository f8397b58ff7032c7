package backtest

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	timespan "github.com/taudaemon/taudaemon/daemon/sys/span"
)

// maxSteps is the most rows or columns of a map. A cell is then 2 to 3 pixels wide on a phone.
const maxSteps = 100

// parameter is a key of a search, with the values that were tried.
type parameter struct {
	// key is an index of SearchResult.Keys, or -1 for the single column of a map over one parameter.
	key int
	// values are sorted if all are numbers or all are durations, and otherwise as the user gave them.
	values []string
	// levels has an index of values for each candidate.
	levels []int
}

// perStep returns how many neighboring values share a row or a column.
func (p *parameter) perStep() int { return (len(p.values) + maxSteps - 1) / maxSteps }

func (p *parameter) steps() int { return (len(p.values) + p.perStep() - 1) / p.perStep() }

func (p *parameter) stepOf(candidate int) int { return p.levels[candidate] / p.perStep() }

func (p *parameter) valuesAt(step int) []string {
	return p.values[step*p.perStep() : min((step+1)*p.perStep(), len(p.values))]
}

// searchMap arranges the candidates of a search by two of its parameters.
type searchMap struct {
	rank Rank
	// tried is in the order of Search.Candidates. That of SearchResult.Tried depends on out-of-sample
	// results, which must not affect the arrangement, not even by the rounding of a sum.
	tried         []*Tried
	parameters    []parameter
	columns, rows *parameter
}

func newSearchMap(f *SearchResult) *searchMap {
	m := &searchMap{rank: f.Rank, tried: make([]*Tried, len(f.Tried))}
	for i := range f.Tried {
		m.tried[f.Tried[i].candidate] = &f.Tried[i]
	}
	for key := range f.Keys {
		m.parameters = append(m.parameters, m.parameter(key))
	}
	m.chooseAxes()
	return m
}

func (m *searchMap) parameter(key int) parameter {
	p := parameter{key: key}
	levels := map[string]int{}
	for _, t := range m.tried {
		if _, seen := levels[t.Values[key]]; !seen {
			levels[t.Values[key]] = 0
			p.values = append(p.values, t.Values[key])
		}
	}
	sortQuantities(p.values)
	for level, value := range p.values {
		levels[value] = level
	}
	for _, t := range m.tried {
		p.levels = append(p.levels, levels[t.Values[key]])
	}
	return p
}

// sortQuantities sorts numbers or durations by size. It leaves any other values in their order.
func sortQuantities(values []string) {
	sizes := map[string]float64{}
	for _, value := range values {
		if size, err := strconv.ParseFloat(value, 64); err == nil {
			sizes[value] = size
		} else if ms, ok := timespan.Parse(value); ok {
			sizes[value] = float64(ms)
		} else {
			return
		}
	}
	slices.SortStableFunc(values, func(a, b string) int { return cmp.Compare(sizes[a], sizes[b]) })
}

// chooseAxes takes the pair of parameters that leaves the least variance of the in-sample figure
// within the cells, or the first pair in a tie. Judging pairs also finds two parameters that matter
// only together. The parameter with more values gets the rows, because a phone has more height.
func (m *searchMap) chooseAxes() {
	m.rows = &m.parameters[0]
	m.columns = &parameter{key: -1, values: []string{""}, levels: make([]int, len(m.tried))}
	scores := m.inSampleScores()
	least := math.Inf(1)
	for i := range m.parameters {
		for j := i + 1; j < len(m.parameters); j++ {
			if variance := varianceWithin(scores, &m.parameters[i], &m.parameters[j]); variance < least {
				least = variance
				m.columns, m.rows = &m.parameters[i], &m.parameters[j]
			}
		}
	}
	if m.columns.steps() > m.rows.steps() {
		m.columns, m.rows = m.rows, m.columns
	}
}

// inSampleScores returns each candidate's score. An undefined one counts as the lowest.
func (m *searchMap) inSampleScores() []float64 {
	lowest := 0.0
	for _, t := range m.tried {
		if score, _ := m.rank.of(&t.InSample); score != nil {
			lowest = min(lowest, *score)
		}
	}
	scores := make([]float64, len(m.tried))
	for i, t := range m.tried {
		score, _ := m.rank.of(&t.InSample)
		scores[i] = *cmp.Or(score, &lowest)
	}
	return scores
}

// varianceWithin returns the pooled variance of the scores within the cells of a map over a and b. It
// divides by the degrees of freedom, or a parameter would seem to matter just for having many values.
func varianceWithin(scores []float64, a, b *parameter) float64 {
	type moments struct{ count, mean float64 }
	cells := make([]moments, a.steps()*b.steps())
	squares := 0.0
	freedom := 0
	for i, score := range scores { // Welford's method
		c := &cells[a.stepOf(i)*b.steps()+b.stepOf(i)]
		if c.count > 0 {
			freedom++
		}
		c.count++
		delta := score - c.mean
		c.mean += delta / c.count
		squares += delta * (score - c.mean)
	}
	return squares / float64(max(freedom, 1))
}

// cells returns the results in each cell, row by row, the worst first. A cell is empty if --where has
// left out all its candidates.
func (m *searchMap) cells(of func(*Tried) *Result) [][]*Result {
	cells := make([][]*Result, m.rows.steps()*m.columns.steps())
	for i, t := range m.tried {
		at := m.rows.stepOf(i)*m.columns.steps() + m.columns.stepOf(i)
		cells[at] = append(cells[at], of(t))
	}
	for _, cell := range cells {
		slices.SortStableFunc(cell, func(a, b *Result) int { return cmp.Compare(m.score(a), m.score(b)) })
	}
	return cells
}

// score is the figure that colors a result. It is -Inf for a result with a flaw, whatever it earned.
func (m *searchMap) score(r *Result) float64 {
	if m.rank.flaw(r) != "" {
		return math.Inf(-1)
	}
	score, _ := m.rank.of(r)
	return *score
}

// median returns the middle result of a cell, or the worse of the two in the middle.
func median(cell []*Result) *Result { return cell[(len(cell)-1)/2] }

// neighbors returns the candidates that differ from a candidate by one value of p, and in nothing
// else. Each is nil if it was not tried.
func (m *searchMap) neighbors(candidate int, p *parameter) (before, after *Tried) {
	for i, t := range m.tried {
		differs := func(other parameter) bool {
			return other.key != p.key && other.levels[i] != other.levels[candidate]
		}
		switch distance := p.levels[i] - p.levels[candidate]; {
		case slices.ContainsFunc(m.parameters, differs):
		case distance == -1:
			before = t
		case distance == 1:
			after = t
		}
	}
	return before, after
}

// shortKeys returns the keys without the start of their paths, such as stopLossBps or command[2]. Keys
// that would then be equal stay whole.
func shortKeys(keys []string) []string {
	short := make([]string, len(keys))
	uses := map[string]int{}
	for i, key := range keys {
		path, _, _ := strings.Cut(key, "[")
		short[i] = key[strings.LastIndex(path, ".")+1:]
		uses[short[i]]++
	}
	for i, key := range keys {
		if uses[short[i]] > 1 {
			short[i] = key
		}
	}
	return short
}
