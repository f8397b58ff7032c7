package verb

import (
	"fmt"
	"regexp"
	"strings"
)

// Position is the argument of KeepCoins: the ID of a position, as 8 hex digits. It keeps a command that
// arrives late, or again, from ending a later position. The tick of the buy would not do, because a
// restored or a new ledger uses the same tick numbers again.
type Position string

const positionPrefix = "position="

var positionArgument = regexp.MustCompile(`^` + positionPrefix + `[0-9a-f]{8}$`)

// Argument returns a text such as "position=3f9c01ab".
func (p Position) Argument() string { return positionPrefix + string(p) }

// ParsePosition reads what Position.Argument returns. It returns an error for any other text.
func ParsePosition(argument string) (Position, error) {
	if !positionArgument.MatchString(argument) {
		return "", fmt.Errorf("expected the position's ID, such as position=3f9c01ab, found %q", argument)
	}
	return Position(strings.TrimPrefix(argument, positionPrefix)), nil
}
