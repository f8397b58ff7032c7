package freqtrade

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"text/template"
)

// Adapter is the name of the adapter's file.
const Adapter = "taud_freqtrade.py"

// Class is what the adapter reports about a strategy. The strategy's code may have forged it.
type Class struct {
	Name string `json:"class"`
	// Settings holds the class's attributes, by freqtrade's names.
	Settings json.RawMessage `json:"settings"`
	// Window is the number of candles that the class gets live.
	Window int `json:"window"`
	// Files are the names of its module, its parameter file, and the modules that it imports from
	// the same folder.
	Files []string `json:"files"`
	// Series are the other candles that it reads.
	Series []Series `json:"series"`
	// Notes describe where taud differs, and Refused what it cannot honour.
	Notes   []string `json:"notes"`
	Refused []string `json:"refused"`
}

// Series is an element of spec.strategy.series.
type Series struct {
	Name string `json:"name"`
	// Market is empty for the agent's own.
	Market  string `json:"market"`
	Minutes int    `json:"minutes"`
}

// Options are what a manifest needs besides the class.
type Options struct {
	// Python is the interpreter, and File the name of the class's module.
	Python, File string
	// Parameters is the name of its parameter file, if it has one.
	Parameters string
	// Package is freqtrade's folder, if that is outside the Python installation.
	Package string
	Market  string
	// FeeBps is the fee of a buy, and of a sell.
	FeeBps int
}

// Agent is the translation of a class.
type Agent struct {
	// Name is the name of the TauDaemon.
	Name string
	// Manifest is not yet validated, and is empty if anything is refused.
	Manifest       []byte
	Notes, Refused []string
}

// settings are the attributes of a class. Returns are ratios, such as -0.1.
type settings struct {
	Timeframe        string            `json:"timeframe"`
	Stoploss         float64           `json:"stoploss"`
	ROI              map[int]float64   `json:"minimal_roi"` // by minutes since the entry
	Trailing         bool              `json:"trailing_stop"`
	TrailingPositive float64           `json:"trailing_stop_positive"`
	TrailingOffset   float64           `json:"trailing_stop_positive_offset"`
	OnlyAfterOffset  bool              `json:"trailing_only_offset_is_reached"`
	Protections      []json.RawMessage `json:"protections"`
	ROIAsTarget      bool              `json:"roi_as_target"` // derived by the adapter
}

// translation holds the values of the template.
type translation struct {
	Agent
	Options
	Class    *Class
	Settings string
	Minutes  int // of a candle

	StopLossBps, TrailingStopBps, TrailingStartBps int
	TakeProfits                                    []takeProfit
	Rules                                          []rule
}

//go:embed agent.yaml.tmpl
var manifestText string

var (
	timeframe = regexp.MustCompile(`^([1-9]\d{0,3})([mhd])$`)
	notInName = regexp.MustCompile(`[^a-z0-9]+`)
	className = regexp.MustCompile(`^[\pL\pN_]+$`)
)

// maxName leaves room for the suffixes of the objects that an agent owns.
const maxName = 30

// Translate returns the agent that trades as the class does.
func Translate(c *Class, o Options) (*Agent, error) {
	t := &translation{Agent: Agent{Name: agentName(c.Name), Notes: c.Notes, Refused: c.Refused}, Options: o, Class: c}
	if c.Settings == nil && len(c.Refused) > 0 { // the class could not be started
		return &t.Agent, nil
	}
	// The name becomes part of an argument, and the sandbox lets a program read any path in its
	// arguments. With the prefix "--class=" and no slash, it can't name a user's folder, such as
	// user_data.
	if !className.MatchString(c.Name) {
		t.refuse("the name of the class: expected only letters, digits and '_', found %q", c.Name)
	}
	var s settings
	if err := json.Unmarshal(c.Settings, &s); err != nil {
		return nil, fmt.Errorf("the settings of the class: %w", err)
	}
	t.Settings = string(c.Settings)
	t.setTimeframe(s.Timeframe)
	t.setStops(&s)
	if s.ROIAsTarget {
		t.note("minimal_roi is not in the manifest; the adapter sends it as a target at each candle, " +
			"unless the class declines it")
	} else {
		t.setROI(s.ROI)
	}
	for i, protection := range s.Protections {
		t.addProtection(i, protection, s.Trailing)
	}
	if len(t.Refused) > 0 {
		return &t.Agent, nil
	}
	manifest, err := template.New("").Funcs(template.FuncMap{
		"quote":    strconv.Quote,
		"duration": duration,
	}).Parse(manifestText)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	if err := manifest.Execute(&text, t); err != nil {
		return nil, err
	}
	t.Manifest = text.Bytes()
	return &t.Agent, nil
}

// History returns spec.strategy.history.
func (t *translation) History() int { return t.Class.Window - 1 }

func (t *translation) refuse(format string, args ...any) {
	t.Refused = append(t.Refused, fmt.Sprintf(format, args...))
}

func (t *translation) note(format string, args ...any) {
	t.Notes = append(t.Notes, fmt.Sprintf(format, args...))
}

func agentName(class string) string {
	name := strings.TrimLeft(notInName.ReplaceAllString(strings.ToLower(class), "-"), "-0123456789")
	if name == "" {
		return "freqtrade"
	}
	return strings.TrimRight(name[:min(len(name), maxName)], "-")
}

func (t *translation) setTimeframe(text string) {
	const day = 24 * 60
	if match := timeframe.FindStringSubmatch(text); match != nil {
		count, _ := strconv.Atoi(match[1]) // at most four digits
		t.Minutes = count * map[string]int{"m": 1, "h": 60, "d": day}[match[2]]
	}
	if t.Minutes == 0 || t.Minutes > day {
		t.refuse("timeframe: expected 1m to 1d, found %q; set it in the class, "+
			"because freqtrade's config.json is not read", text)
		t.Minutes = 1 // so that the other settings are checked too
	}
}

// setStops sets the stop-loss and the trailing stop. freqtrade can tighten a trailing stop once
// profit reaches an offset. The manifest gets the tighter distance, and the Python adapter sends
// the initial stop with its signals.
func (t *translation) setStops(s *settings) {
	if s.Stoploss == 0 {
		t.refuse("stoploss: expected a ratio such as -0.1, found none; set it in the class, " +
			"because freqtrade's config.json is not read")
	}
	distance := math.Abs(s.Stoploss)
	t.StopLossBps = stopBps(distance)
	if !s.Trailing {
		return
	}
	t.TrailingStopBps = t.StopLossBps
	if s.TrailingPositive != 0 {
		t.TrailingStopBps = stopBps(math.Abs(s.TrailingPositive))
	}
	if t.TrailingStopBps > 0 && t.TrailingStopBps <= tightTrailBps {
		t.note("the trailing stop of %s is tight, so exits and the return will differ from freqtrade's backtest, "+
			"which sells that far below a candle's high; taud raises the stop only at ticks",
			percent(float64(t.TrailingStopBps)/bpsScale))
	}
	if s.TrailingPositive != 0 || s.OnlyAfterOffset {
		t.TrailingStartBps = max(t.grossBps(s.TrailingOffset), 0)
	}
	if !s.OnlyAfterOffset && math.Abs(s.TrailingPositive) > distance {
		t.refuse("trailing_stop_positive: expected at most the stoploss's %v, found %v; a trailing stop cannot widen, "+
			"so lower it or set trailing_only_offset_is_reached", distance, s.TrailingPositive)
	}
}

// tightTrailBps is the widest trailing stop that a single candle often spans.
const tightTrailBps = 300

const bpsScale = 10_000

// stopBps returns the distance of a stop in basis points, or 0 if no price reaches it.
func stopBps(ratio float64) int {
	if ratio >= 0.99 { // the idiom for no stop; an exchange would reject its order
		return 0
	}
	return min(max(int(math.Round(ratio*bpsScale)), 1), bpsScale-1)
}

// grossBps returns how far the price must rise for a return after both fees. freqtrade's ROI and
// offsets are such returns, and the manifest's levels are prices.
func (t *translation) grossBps(net float64) int {
	fee := float64(t.FeeBps) / bpsScale
	gross := (1+net)*(1+fee)/(1-fee) - 1
	return int(math.Round(min(gross*bpsScale, math.MaxInt32)))
}

// duration formats minutes as a manifest's duration.
func duration(minutes int) string {
	if minutes%60 == 0 {
		return fmt.Sprintf("%dh", minutes/60)
	}
	return fmt.Sprintf("%dm", minutes)
}

// percent formats a ratio as a rule's percentage, to a basis point.
func percent(ratio float64) string {
	return strconv.FormatFloat(math.Round(ratio*bpsScale)/100, 'f', -1, 64) + "%"
}
