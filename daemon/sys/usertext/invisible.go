package usertext

import (
	"fmt"
	"strings"
	"unicode"
)

// Invisible describes the first character of text that an editor does not show, or shows like a
// space, with its position from 1. It returns "" if there is none. Tabs and line endings don't count.
// The result quotes nothing else, so text may be a credential.
func Invisible(text string) string {
	position := 0
	for _, r := range text {
		position++
		switch {
		case unicode.IsPrint(r) || strings.ContainsRune("\t\r\n", r):
		case r == 0:
			return fmt.Sprintf("a null byte at character %d, as in UTF-16 without a byte order mark", position)
		case r == '\u00a0' || r == '\u202f':
			return fmt.Sprintf("a no-break space (%U) at character %d", r, position)
		default:
			return fmt.Sprintf("an invisible character (%U) at character %d", r, position)
		}
	}
	return ""
}
