package chart

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
)

// The files in uplot are those of the npm package, unmodified. docs/internals/recipes.md says how to
// update them.
var (
	//go:embed uplot/uPlot.iife.min.js
	uplotScript string
	//go:embed uplot/uPlot.min.css
	uplotStyle string
	//go:embed uplot/LICENSE
	uplotLicense string

	//go:embed chart.js
	script string
	//go:embed chart.css
	style string
)

// HTML is the content of the element with the ID charts.
//
//go:embed chart.html
var HTML string

// PortfolioHTML replaces [HTML] on a page that sums several markets. It has only the equity and drawdown
// charts.
//
//go:embed portfolio.html
var PortfolioHTML string

// Style returns the CSS of a page with charts, followed by the page's own.
func Style(own string) string { return uplotStyle + "\n" + style + own }

// Script returns uPlot with its licence and the function charts, followed by the page's own script.
func Script(own string) string { return "/*\n" + uplotLicense + "*/\n" + uplotScript + script + own }

// Policy returns a Content Security Policy that allows this inline style and script by their
// hashes, and nothing else.
func Policy(style, script string) string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return "default-src 'none'; style-src " + hash(style) + "; script-src " + hash(script) +
		"; base-uri 'none'; form-action 'none'"
}
