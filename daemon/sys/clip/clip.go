package clip

import (
	"strings"
	"unicode/utf8"
)

// Ellipsis ends every shortened text.
const Ellipsis = "…"

// longestWord is the length of a hash in hex. A longer run without a space is data.
const longestWord = 64

// Bytes returns text as valid UTF-8 of at most limit bytes, including any ellipsis.
func Bytes(text string, limit int) string {
	text = strings.ToValidUTF8(text, "")
	switch {
	case len(text) <= limit:
		return text
	case limit < len(Ellipsis):
		return ""
	}
	return At(text, limit-len(Ellipsis))
}

// Sentences is like Bytes, but drops whole sentences from the end of text. Only a first sentence that is too
// long is cut. Use it for a message, and Bytes for data.
func Sentences(text string, limit int) string {
	text = strings.ToValidUTF8(text, "")
	const more = " " + Ellipsis
	if len(text) <= limit || limit < len(more) {
		return Bytes(text, limit)
	}
	end := -1
	depth := 0 // A quoted error in parentheses may have sentences of its own.
	for i, b := range []byte(text[:limit-len(more)]) {
		switch {
		case b == '(':
			depth++
		case b == ')':
			depth = max(depth-1, 0)
		case b == '.' && depth == 0 && text[i+1] == ' ':
			end = i
		}
	}
	if end < 0 {
		return Bytes(text, limit)
	}
	return text[:end+1] + more
}

// Middle is like Bytes, but keeps the whole sentences at the end of text that fit into half of the limit. It
// suits a message that quotes a cause of any length, and then says what to do.
func Middle(text string, limit int) string {
	text = strings.ToValidUTF8(text, "")
	if len(text) <= limit {
		return text
	}
	if _, end, found := strings.Cut(text[len(text)-limit/2:], ". "); found {
		return Bytes(text, limit-len(end)-1) + " " + end
	}
	return Bytes(text, limit)
}

// Chars returns text in at most limit characters, including any ellipsis. limit is at least 1.
func Chars(text string, limit int) string {
	count := 0
	end := 0
	for i := range text {
		if count >= limit {
			return At(text, end)
		}
		count++
		end = i
	}
	return text
}

// At returns at most the first end bytes of text, followed by an ellipsis. It returns text itself if
// that is no longer. end must not be negative.
func At(text string, end int) string {
	if end >= len(text) {
		return text
	}
	for i := end; i > max(end-longestWord, end/2); i-- {
		if strings.HasPrefix(text[i:], "; ") || strings.HasPrefix(text[i:], ". ") {
			return text[:i] + Ellipsis
		}
	}
	const spaces = " \t\n"
	if i := strings.LastIndexAny(text[:end+1], spaces); i >= max(0, end-longestWord) {
		if words := strings.TrimRight(text[:i], spaces); words != "" {
			return words + Ellipsis
		}
	}
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + Ellipsis
}
