package suggest

import (
	"regexp"
	"slices"
	"strings"
)

// Flag is a flag with its dashes, and its value. A flag without a value is never added.
type Flag struct{ Name, Value string }

// Namespace returns kubectl's flag for a namespace.
func Namespace(name string) Flag { return Flag{Name: "-n", Value: name} }

var plainValue = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// Quote returns word as one argument of a POSIX shell. A word that needs no quotes gets none.
func Quote(word string) string {
	if plainValue.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// Join returns the flags as a shell reads them, each after a space.
func Join(flags ...Flag) string {
	var text strings.Builder
	for _, f := range flags {
		if f.Value != "" {
			text.WriteString(" " + f.Name + " " + Quote(f.Value))
		}
	}
	return text.String()
}

var (
	kubectlCommand = regexp.MustCompile(`\bkubectl (tau (ledger )?[a-z][a-z-]*|logs|events|exec|drain|apply|` +
		`(delete node|create secret generic) [\w.-]*\w|(annotate|describe|get|delete|patch) [a-z][\w/,-]*\w)\b`)
	clusterWide = regexp.MustCompile(`^kubectl (drain|apply|\w+ (node|storageclass))`)
	taudCommand = regexp.MustCompile(`(^|[\s(])taud (ledger )?[a-z][a-z-]*`)
	needsID     = regexp.MustCompile(` (approve|deny|resolve)$`)

	// nextWord matches a word without the punctuation after it. A flag that takes a value includes it.
	nextWord = regexp.MustCompile(
		`^ (?:(-n|--(?:incident|keep|for|agent|config|accept-limits)) )?((?:'[^']*'|\\')+|\S*[^\s.,;:)"])`)
	// knownWord matches a flag without a value, a placeholder, a position of the kill switch, or an ID.
	knownWord = regexp.MustCompile(`^(--(all|details|keep-coins|not-executed|previous|show-labels|specs|strategy|` +
		`trade|venue)|[A-Z][A-Z-]+|Off|Pause|Flatten|[0-9a-f]{12,})$`)
	clauseEnd = regexp.MustCompile(`[.,;)](\s|$)|\n| kubectl | taud | -- |$`)
)

// Kubectl adds flags to each kubectl command in text that lacks them. agent is the name of the
// agent that the text is about, or "".
func Kubectl(text, agent string, flags ...Flag) string {
	return complete(text, kubectlCommand, agent, func(command string) []Flag {
		return slices.DeleteFunc(slices.Clone(flags), func(f Flag) bool {
			return f.Name == "-n" && clusterWide.MatchString(command)
		})
	})
}

// Taud adds flags to each taud command in text that lacks them. flagsFor gets the words that name
// a command, such as ledger and verify.
func Taud(text string, flagsFor func(words []string) []Flag) string {
	return complete(text, taudCommand, "", func(command string) []Flag {
		return flagsFor(strings.Fields(command)[1:])
	})
}

func complete(text string, command *regexp.Regexp, agent string, flagsFor func(string) []Flag) string {
	var out strings.Builder
	for at := command.FindStringIndex(text); at != nil; at = command.FindStringIndex(text) {
		rest := text[at[1]:]
		// An argument never ends the clause, although it may look like the next command: an agent can
		// have the name taud.
		known := argumentsLength(rest, agent)
		given := strings.Fields(rest[:known+clauseEnd.FindStringIndex(rest[known:])[0]])
		end := at[1] + known
		out.WriteString(text[:end])
		onlyMentioned := len(given) == 0 && needsID.MatchString(text[:at[1]])
		for _, f := range flagsFor(text[at[0]:at[1]]) {
			conflicts := f.Name == "--agent" && slices.Contains(given, "--all")
			if !onlyMentioned && !conflicts && !slices.Contains(given, f.Name) {
				out.WriteString(Join(f))
			}
		}
		text = text[end:]
	}
	return out.String() + text
}

// argumentsLength returns how many bytes at the start of text are recognized as arguments.
func argumentsLength(text, agent string) (n int) {
	for {
		match := nextWord.FindStringSubmatch(text[n:])
		if match == nil {
			return n
		}
		isFlagWithValue := match[1] != ""
		namesAgentOrChild := agent != "" && strings.HasPrefix(match[2]+"-", agent+"-")
		precedesFlag := strings.HasPrefix(text[n+len(match[0]):], " -") && !strings.HasPrefix(match[2], "-")
		if !isFlagWithValue && !namesAgentOrChild && !precedesFlag && !knownWord.MatchString(match[2]) {
			return n
		}
		n += len(match[0])
	}
}
