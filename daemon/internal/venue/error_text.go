package venue

import "strings"

const (
	// maxWordLetters fits "authentication", and is far below the length of any key.
	maxWordLetters = 14
	// maxLetters is below the length of the shortest key, Kraken's with 56 characters. So a key does
	// not fit even if it is split into words.
	maxLetters = 48
	maxWords   = 10
	separators = " :_-.,'"
)

// Quotable reports whether the text of an error that we do not know may be shown and recorded. It
// may if it is a few short words of ASCII letters, such as "ETrade:User Locked" or "Filter failure:
// LOT_SIZE". Such a text cannot hold a key that the server echoes, nor a terminal's control
// sequence. The caller also checks that the error has its exchange's kind of code.
func Quotable(text string) bool {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(separators, r) })
	letters := 0
	for _, word := range words {
		if len(word) > maxWordLetters ||
			strings.ContainsFunc(word, func(r rune) bool { return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') }) {
			return false
		}
		letters += len(word)
	}
	return len(words) > 0 && len(words) <= maxWords && letters <= maxLetters && len(text)-letters <= 2*len(words)
}
