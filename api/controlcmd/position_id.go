package controlcmd

import (
	"fmt"
	"strings"
)

// Position is the argument of KeepCoins: the ID of a position, as 8 hex digits. It keeps a command that
// arrives late, or again, from ending a later position. The tick of the buy would not do, because a
// restored or a new ledger uses the same tick numbers again.
type Position string

const positionPrefix = "position="

// Argument returns a text such as "position=3f9c01ab".
func (p Position) Argument() string { return positionPrefix + string(p) }

// ParsePosition reads what Position.Argument returns. It returns an error for any other text.
func ParsePosition(argument string) (Position, error) {
	id, named := strings.CutPrefix(argument, positionPrefix)
	if !named || len(id) != 8 || strings.Trim(id, "0123456789abcdef") != "" {
		return "", fmt.Errorf("expected the position's ID, such as position=3f9c01ab, found %q", argument)
	}
	return Position(id), nil
}
