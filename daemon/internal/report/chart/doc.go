// Package chart collects a run's candles, orders, stops and equity, and provides the script that
// plots them with uPlot. The report of a backtest and the page of a running daemon both use it.
//
// A [Chart] has a bounded number of columns, so neither memory nor page grows with the run. The
// script merges the visible columns into as many candles as fit, and so zooming in reveals detail
// down to one column. Merging keeps the highest and lowest price and the deepest drawdown.
//
// Start reading at [Chart].
package chart
