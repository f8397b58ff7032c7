// Package series plays the price files that package candle reads. It also contains one recording:
// sp500-daily, the daily closing values of the S&P 500 from 2000 to 2020. The file ORIGIN names its
// source.
//
// Recordings are for tests, demos and paper trading only. They are played one row a tick, or by
// their own times. A recording has the closes of the candles as package candle repairs them: with
// splits adjusted, without closed hours, and rounded to nine decimals.
package series
