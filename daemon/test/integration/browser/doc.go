// Package browser drives a headless Chromium with chromedp, to test the daemon's page and the
// backtest's report, and to take screenshots. It is in the integration module because the DevTools
// bindings are slow to compile.
//
// Begin reading at [Start].
package browser
