package tauprocess

import (
	"fmt"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// parseValue reads one line, without its end, as a value of the stream. It accepts only 0 and 1 for
// bits, and plain decimals in the stream's range. Spaces and leading zeros are errors. The binary
// may also write symbols such as "x' y", which are not values.
func parseValue(s lang.Stream, line []byte) (uint64, error) {
	if len(line) >= 1 && len(line) <= 20 && (line[0] != '0' || len(line) == 1) && line[0] != '+' {
		if v, err := strconv.ParseUint(string(line), 10, 64); err == nil && v <= s.Max() {
			return v, nil
		}
	}
	return 0, fmt.Errorf("output %s: expected one value, 0 to %d, found another text of length %d",
		s.Name, s.Max(), len(line))
}

// appendValue appends the line of a value.
func appendValue(b []byte, v uint64) []byte { return append(strconv.AppendUint(b, v, 10), '\n') }
