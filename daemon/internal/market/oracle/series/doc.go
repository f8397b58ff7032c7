// Package series contains one recording: sp500-daily, the daily closing values of the S&P 500 from
// 2000 to 2020. The file ORIGIN names its source. It is for tests, demos, backtests and paper
// trading only.
//
// Start reading at [Get]. A caller must not change the recording that it returns.
package series
