package candle

import "fmt"

// AppendCSV appends the line "time,open,high,low,close,volume\n". Downloads consist of these lines,
// and the digest of a warm-up is computed over them.
func (c *Candle) AppendCSV(b []byte) []byte {
	return fmt.Appendf(b, "%d,%s,%s,%s,%s,%s\n", c.MS, c.Open, c.High, c.Low, c.Close, c.Volume)
}
