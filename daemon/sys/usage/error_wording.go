package usage

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"strings"
)

// plainError is an error with another text.
type plainError struct {
	error
	text string
}

func (e plainError) Error() string { return e.text }
func (e plainError) Unwrap() error { return e.error }

// plain removes the names of system calls from an error's text: "stat x: no such file or directory"
// becomes "x: no such file or directory". The error still wraps what it did.
func plain(err error) error {
	if err == nil {
		return nil
	}
	return plainError{err, reword(err.Error(), err)}
}

// reword removes from text the operation names of err and of every error that it wraps.
func reword(text string, err error) string {
	if own := withoutCall(err); own != "" {
		text = strings.Replace(text, err.Error(), own, 1)
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, inner := range joined.Unwrap() {
			text = reword(text, inner)
		}
	}
	if inner := errors.Unwrap(err); inner != nil {
		return reword(text, inner)
	}
	return text
}

// withoutCall returns the text of an error of the standard library without its operation, or "".
func withoutCall(err error) string {
	switch e := err.(type) { //nolint:errorlint // reword visits each wrapped error
	case *fs.PathError:
		return fmt.Sprintf("%s: %v", e.Path, e.Err)
	case *url.Error:
		return fmt.Sprintf("%s: %v", e.URL, e.Err)
	case *os.SyscallError:
		return e.Err.Error()
	case *net.OpError:
		if e.Addr == nil {
			return e.Err.Error()
		}
		return fmt.Sprintf("%s: %v", e.Addr, e.Err)
	}
	return ""
}
