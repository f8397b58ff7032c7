// Package candle defines the OHLCV candle, and reads the price files that exchanges, charting tools
// and data libraries write.
//
// [ReadFiles] detects the format from the content. It reports what it detected and each repair, and
// refuses a file that it could only read by guessing. It adjusts splits, removes prices that could
// not be traded, and lists the candles that may be wrong. It does not know a file's time zone
// unless the file names one, and it cannot tell whether a plausible price is true.
// docs/strategies/data.md has the rules.
//
// Start reading at [Candle] and [ReadFiles]. Package datetime has the spellings of dates.
package candle
