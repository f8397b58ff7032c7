package browser_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// watchCanvas keeps each text that a canvas has shown since it was last cleared, with its size in CSS
// pixels, and whether it runs past the right edge.
const watchCanvas = `{
	const drawing = CanvasRenderingContext2D.prototype, { fillText, clearRect } = drawing;
	drawing.clearRect = function (x, y, ...rest) {
		if (!x && !y) this.canvas.texts = [];
		clearRect.call(this, x, y, ...rest);
	};
	drawing.fillText = function (text, x, ...rest) {
		const size = this.font.match(/([\d.]+)px/)[1] / devicePixelRatio;
		const cut = this.textAlign === "left" && x + this.measureText(text).width > this.canvas.width;
		(this.canvas.texts ??= []).push({ text, size, cut });
		fillText.call(this, text, x, ...rest);
	};
}`

// smallText lists the texts below 11 px in the page, its canvases and its diagrams, and those that a
// canvas cuts off. It needs watchCanvas.
const smallText = `(async () => {
	const texts = [...document.querySelectorAll("canvas")].flatMap(c => c.texts ?? []);
	for (const e of document.querySelectorAll("body *")) {
		const text = [...e.childNodes].filter(n => n.nodeType === Node.TEXT_NODE).map(n => n.data).join("").trim();
		const scale = e.getScreenCTM?.()?.a ?? 1;
		if (text && e.checkVisibility()) texts.push({ text, size: parseFloat(getComputedStyle(e).fontSize) * scale });
	}
	for (const image of document.querySelectorAll("img[src$='.svg']")) {
		const svg = await (await fetch(image.src)).text();
		const sizes = [...svg.matchAll(/font[^;}]*?([\d.]+)px/g)].map(match => match[1]);
		const scale = image.clientWidth / svg.match(/viewBox="0 0 (\d+)/)[1];
		texts.push({ text: image.src, size: Math.min(...sizes) * scale });
	}
	return texts.filter(t => t.size < 11 || t.cut).slice(0, 5).map(t => JSON.stringify(t)).join("\n");
})()`

func TestAxisKeepsEveryDigitOfATinyPrice(t *testing.T) {
	b, until := start(t)
	must(t, b.BeforeEachPage(watchCanvas))
	const hour = 3_600_000
	s := &backtest.Summary{EquityStart: 1000 * fixed.One, Data: backtest.DataSummary{SpacingMS: hour}}
	for i := range int64(20) {
		price := fixed.One * fixed.Value(1115+i) / 100_000_000
		c := &candle.Candle{MS: i * hour, Open: price, High: price, Low: price, Close: price}
		s.Curve = append(s.Curve, backtest.Point{Candle: c, Tick: uint64(i + 1), Equity: s.EquityStart})
	}
	s.Measure()
	var page bytes.Buffer
	must(t, backtest.Report(&page, "tiny", s))
	file := filepath.Join(t.TempDir(), "report.html")
	must(t, os.WriteFile(file, page.Bytes(), 0o600))
	for _, b.Ratio = range []float64{1, 2} {
		must(t, b.Open("file://"+file, 375, 800, false))
		until(`document.querySelector("[data-of=price] canvas")?.texts?.some(t => t.text.startsWith("0.00001125"))`)
		found, err := b.Await(smallText)
		must(t, err)
		if found != "" {
			t.Errorf("ratio %v: want whole labels of at least 11 px, got %s", b.Ratio, found)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
