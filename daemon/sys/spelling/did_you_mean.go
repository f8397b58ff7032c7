package spelling

import (
	"slices"
	"strings"
)

// maxLength bounds the work for a word that is no name at all, such as a pasted key.
const maxLength = 64

// Closest returns the name that word most likely stands for, or "" if none is close. Case, '-' and
// '_' are ignored. A name is close if it differs by one edit in four letters, or if one of the two
// begins with the other. Of equally close names, the first wins.
func Closest(word string, names []string) string {
	word = fold(word)
	if word == "" || len(word) > maxLength {
		return ""
	}
	best := ""
	least := 0
	for _, name := range names {
		folded := fold(name)
		edits := distance(word, folded)
		shorter := min(len(word), len(folded))
		isTypo := edits <= (shorter+1)/4
		isPrefix := shorter >= 3 && word[:shorter] == folded[:shorter]
		if (isTypo || isPrefix) && (best == "" || edits < least) {
			best = name
			least = edits
		}
	}
	return best
}

// Hint returns "did you mean NAME?" for the closest name, and otherwise lists all names.
func Hint(word string, names []string) string {
	if name := Closest(word, names); name != "" {
		return "did you mean " + name + "?"
	}
	return "expected one of " + strings.Join(names, ", ")
}

var separators = strings.NewReplacer("-", "", "_", "")

func fold(name string) string { return separators.Replace(strings.ToLower(name)) }

// distance counts the insertions, deletions, substitutions and swaps of neighbours that turn a into
// b: the optimal string alignment distance.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	var above, twoAbove []int
	for i := 1; i <= len(a); i++ {
		twoAbove = above
		above = slices.Clone(row)
		row[0] = i
		for j := 1; j <= len(b); j++ {
			substitution := above[j-1]
			if a[i-1] != b[j-1] {
				substitution++
			}
			row[j] = min(substitution, above[j]+1, row[j-1]+1)
			swapped := i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]
			if swapped {
				row[j] = min(row[j], twoAbove[j-2]+1)
			}
		}
	}
	return row[len(b)]
}
