package agentspec

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Error is one problem of a configuration. Its text is one line, which details may follow.
type Error struct {
	// File and Line locate the problem. Either is zero if it is unknown.
	File string
	Line int
	// Path is the field, such as spec.oracle.sources[0].http.url, or a flag.
	Path    string
	Message string
}

// Error returns "FILE:LINE: PATH: MESSAGE", without the parts that are unknown.
func (e *Error) Error() string {
	place := e.File
	if e.Line > 0 {
		place += ":" + strconv.Itoa(e.Line)
	}
	return strings.Join(slices.DeleteFunc([]string{place, e.Path, e.Message}, func(s string) bool { return s == "" }),
		": ")
}

// Problems collects the errors of a configuration, so that the user sees them at once.
type Problems []*Error

// Add records a problem of the field or flag at path.
func (p *Problems) Add(path, format string, args ...any) {
	*p = append(*p, &Error{Path: path, Message: fmt.Sprintf(format, args...)})
}

// Origin is the file that a spec was read from. The zero value is no file.
type Origin struct {
	File string
	// Lines maps the path of each field in the file to its line.
	Lines map[string]int
	// Keys has the file's own name for a path, if it is no manifest. Errors use these names.
	Keys map[string]string
}

// fieldPath matches a field that a message mentions, such as tick.interval.
var fieldPath = regexp.MustCompile(`\w+(\.\w+)+`)

// Err joins the problems in the order of their lines, or returns nil if there are none. An absent
// field gets the line of its closest parent. It ends after [MaxErrors] problems.
func (p Problems) Err(o Origin) error {
	for _, e := range p {
		if strings.HasPrefix(e.Path, "--") {
			continue
		}
		e.File = o.File
		for at := e.Path; at != "" && e.Line == 0; at = at[:max(0, strings.LastIndexAny(at, ".["))] {
			e.Line = o.Lines[at]
		}
		e.Path = cmp.Or(o.Keys[e.Path], e.Path)
		e.Message = fieldPath.ReplaceAllStringFunc(e.Message, func(path string) string {
			return cmp.Or(o.Keys["spec."+strings.TrimPrefix(path, "spec.")], path)
		})
	}
	slices.SortFunc(p, func(a, b *Error) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Error(), b.Error()))
	})
	var all ErrorList
	for _, e := range p {
		all.Add(e)
	}
	return all.Err()
}

// MaxErrors is the number of a configuration's errors that are reported. Further ones often have the
// same cause, and would push the first ones off the screen.
const MaxErrors = 20

// ErrorList collects the first [MaxErrors] errors that differ in their text. The zero value is empty.
type ErrorList struct {
	errors []error
	texts  []string
}

// Add adds an error, or each of those that it joins. It ignores nil.
func (l *ErrorList) Add(err error) {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, part := range joined.Unwrap() {
			l.Add(part)
		}
		return
	}
	if err == nil || l.Full() || slices.Contains(l.texts, err.Error()) {
		return
	}
	l.texts = append(l.texts, err.Error())
	if l.Full() {
		err = &Error{Message: fmt.Sprintf("there are more than %d errors; correct these, and try again", MaxErrors)}
	}
	l.errors = append(l.errors, err)
}

// Full reports whether an error has been left out, so that a search for more is of no use.
func (l *ErrorList) Full() bool { return len(l.texts) > MaxErrors }

// Err joins the errors, or returns nil if there are none. If the list is full, a last error says so.
func (l *ErrorList) Err() error { return errors.Join(l.errors...) }

// showURL quotes a URL without the parts that may be a credential: user, password and query.
func showURL(url string) string {
	if i := strings.IndexAny(url, "?#"); i >= 0 {
		url = url[:i] + "..."
	}
	scheme, rest, found := strings.Cut(url, "://")
	if !found {
		scheme = ""
		rest = url
	} else {
		scheme += "://"
	}
	if i := strings.LastIndexByte(rest, '@'); i >= 0 {
		rest = "..." + rest[i:]
	}
	return fmt.Sprintf("%.80q", scheme+rest)
}
