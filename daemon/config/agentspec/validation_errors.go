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

// Problems collects the errors of a configuration, so that the user sees all of them at once.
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
// field gets the line of its closest parent.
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
	var all []error
	for _, e := range slices.CompactFunc(p, func(a, b *Error) bool { return *a == *b }) {
		all = append(all, e)
	}
	return errors.Join(all...)
}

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
