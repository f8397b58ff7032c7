// Command prose checks line lengths: 100 columns for comments and documents, and 140 for code.
//
//	go run ./hack/prose [FILE...]
//
// Without files it checks every file that git tracks.
package main

import (
	"bytes"
	"context"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"unicode/utf8"
)

// The limits. A tab counts as one column.
const (
	commentColumns = 100
	codeColumns    = 140
)

func main() {
	files := os.Args[1:]
	if len(files) == 0 {
		tracked, err := exec.CommandContext(context.Background(), "git", "ls-files").Output()
		if err != nil {
			fail(fmt.Errorf("git ls-files: %w", err))
		}
		files = strings.Fields(string(tracked))
	}
	failed := false
	for _, name := range files {
		src, err := os.ReadFile(name)
		if os.IsNotExist(err) {
			continue // git tracks a file that was deleted since
		}
		if err != nil {
			fail(err)
		}
		for _, f := range check(name, src) {
			failed = true
			fmt.Printf("%s:%d: %s\n", name, f.line, f.problem)
		}
	}
	if failed {
		os.Exit(1)
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "prose:", err)
	os.Exit(2)
}

// finding is one line that is too long.
type finding struct {
	line    int
	problem string
}

// comment is the comment, or the line of a document, in one line of a file.
type comment struct {
	line  int
	text  string // without its marker
	alone bool   // the line holds nothing else
}

var (
	generated = regexp.MustCompile(`(?m)^// Code generated .* DO NOT EDIT\.$`)
	// marker matches comments that are read by programs.
	marker = regexp.MustCompile(`^(\+[a-zA-Z]+|go:|nolint|shellcheck |!|Output:)`)
)

// check returns the findings in one file, in the order of lines. It passes over files that it
// does not know, and over generated ones.
func check(name string, src []byte) (found []finding) {
	var comments []comment
	document := false
	var raw map[int]bool
	switch ext := path.Ext(name); {
	case strings.Contains(name, "testdata/") || generated.Match(src):
		return nil
	case ext == ".go":
		comments = goComments(src)
		raw = rawLines(src)
	case ext == ".md":
		document = true
		comments = paragraphs(src)
	case ext == ".sh" || ext == ".py" || ext == "" && (path.Base(name) == "Makefile" || bytes.HasPrefix(src, []byte("#!"))):
		comments = hashComments(src)
	default:
		return nil
	}
	alone := map[int]string{}
	for _, c := range comments {
		if c.alone {
			alone[c.line] = c.text
		}
	}
	for i, line := range strings.Split(string(src), "\n") {
		text, isComment := alone[i+1]
		columns := utf8.RuneCountInString(line)
		switch {
		case isComment && columns > commentColumns && !marker.MatchString(strings.TrimSpace(text)) && len(strings.Fields(text)) > 1:
			found = append(found, finding{i + 1, fmt.Sprintf("expected a text of at most %d columns, found %d", commentColumns, columns)})
		case !isComment && !document && !raw[i+1] && columns > codeColumns:
			found = append(found, finding{i + 1, fmt.Sprintf("expected code of at most %d columns, found %d", codeColumns, columns)})
		}
	}
	return found
}

// rawLines returns the lines of a Go file that are part of a text in back quotes. Such a text can't
// be broken.
func rawLines(src []byte) map[int]bool {
	files := token.NewFileSet()
	file := files.AddFile("", files.Base(), len(src))
	var s scanner.Scanner
	s.Init(file, src, nil, 0)
	lines := map[int]bool{}
	for {
		at, kind, text := s.Scan()
		if kind == token.EOF {
			return lines
		}
		if kind == token.STRING && (text[0] == '`' || len(text) > codeColumns/2) {
			first := file.Line(at)
			for i := range strings.Count(text, "\n") + 1 {
				lines[first+i] = true
			}
		}
	}
}

// goComments returns the comments of a Go file.
func goComments(src []byte) (comments []comment) {
	lines := strings.Split(string(src), "\n")
	files := token.NewFileSet()
	file := files.AddFile("", files.Base(), len(src))
	var s scanner.Scanner
	s.Init(file, src, nil, scanner.ScanComments)
	for {
		at, kind, text := s.Scan()
		if kind == token.EOF {
			return comments
		}
		if kind != token.COMMENT {
			continue
		}
		line := file.Line(at)
		alone := strings.HasPrefix(strings.TrimSpace(lines[line-1]), "/")
		comments = append(comments, comment{line, strings.TrimPrefix(strings.TrimPrefix(text, "//"), "/*"), alone})
	}
}

// hashComments returns the comments of a script that have lines of their own.
func hashComments(src []byte) (comments []comment) {
	for i, line := range strings.Split(string(src), "\n") {
		if text, found := strings.CutPrefix(strings.TrimSpace(line), "#"); found {
			comments = append(comments, comment{i + 1, text, true})
		}
	}
	return comments
}

// paragraphs returns the lines of a document that are neither table nor code.
func paragraphs(src []byte) (lines []comment) {
	code := false
	for i, line := range strings.Split(string(src), "\n") {
		fence := strings.HasPrefix(strings.TrimSpace(line), "```")
		if fence {
			code = !code
		}
		if !fence && !code && !strings.HasPrefix(line, "|") && !strings.HasPrefix(line, "    ") {
			lines = append(lines, comment{i + 1, " " + line, true})
		}
	}
	return lines
}
