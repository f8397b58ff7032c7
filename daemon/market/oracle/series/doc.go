// Package series plays the price files that package candle reads. It also contains one recording:
// sp500-daily, the daily closing values of the S&P 500 from 2000 to 2020. The file ORIGIN names its
// source.
//
// Recordings are for tests, demos and paper trading only. They are played one row a tick, or by
// their own times. Prices and volumes are exact up to nine digits after the point. Further digits
// are truncated.
package series
