package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/test/e2e/docs"
)

// walk calls each with every Go file of some folders.
func walk(t *testing.T, each func(path string), folders ...string) {
	t.Helper()
	for _, folder := range folders {
		err := filepath.WalkDir(filepath.Join(root, folder), func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() && strings.HasSuffix(path, ".go") {
				each(path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

var (
	namedTest   = regexp.MustCompile("`((?:Test|Benchmark)[A-Z][A-Za-z0-9]*)`")
	chosenTest  = regexp.MustCompile(`-(?:run|bench|fuzz)\s+'?([A-Z][A-Za-z0-9]+)`)
	writtenTest = regexp.MustCompile(`(?m)^func ((?:Test|Benchmark|Fuzz)[A-Z][A-Za-z0-9]*)\(`)
)

// TestEachTestThatAPageNamesExists keeps the tables of promises and figures true after a test was
// renamed.
func TestEachTestThatAPageNamesExists(t *testing.T) {
	written := map[string]bool{}
	walk(t, func(path string) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range writtenTest.FindAllSubmatch(text, -1) {
			written[string(match[1])] = true
		}
	}, "api", "controllers", "daemon", "hack", "specs")
	all := ""
	for name := range written {
		all += name + "\n"
	}
	named := 0
	for _, p := range docs.Pages(t, root) {
		for _, match := range namedTest.FindAllStringSubmatch(p.Text, -1) {
			if named++; !written[match[1]] {
				t.Errorf("%s: expected a test %s, found none of that name", p.Name, match[1])
			}
		}
		for _, match := range chosenTest.FindAllStringSubmatch(p.Text, -1) {
			if !strings.Contains(all, match[1]) {
				t.Errorf("%s: expected a test or benchmark %s, found none of that name", p.Name, match[1])
			}
		}
	}
	if named < 14 { // testing.md alone names one for each guarantee
		t.Errorf("expected at least 14 named tests, found %d", named)
	}
}

// text is what a program may print, cut at its verbs. A verb, such as %s or {name}, stands for
// anything.
type text []string

var verb = regexp.MustCompile(`%%|%[-+#0-9.*]*[a-zA-Z]|\{[a-z ]+%?\}`)

// length returns the number of bytes without verbs.
func (t text) length() int { return len(strings.Join(t, "")) }

// mayBe reports whether the program may print s.
func (t text) mayBe(s string) bool {
	rest, found := strings.CutPrefix(s, t[0])
	for _, part := range t[1:] {
		if !found || rest == "" {
			return false
		}
		_, rest, found = strings.Cut(rest[1:], part) // a verb prints something
	}
	last := t[len(t)-1]
	return found && (rest == "" || len(t) > 1 && (last == "" || strings.HasSuffix(rest, last)))
}

// printed returns the texts in the source of our programs.
func printed(t *testing.T) (all []text) {
	files := token.NewFileSet()
	walk(t, func(path string) {
		if strings.HasSuffix(path, "_test.go") || strings.Contains(strings.TrimPrefix(path, root), "/test/") {
			return
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			e, isExpression := n.(ast.Expr)
			if !isExpression {
				return true
			}
			format := joined(e)
			if format != "%s" {
				all = append(all, verb.Split(strings.TrimSpace(format), -1))
			}
			_, isSum := n.(*ast.BinaryExpr)
			return !isSum || format == "%s"
		})
	}, "api", "controllers", "daemon")
	return all
}

// joined returns a text, or a sum of texts in which %s stands for what is not known here.
func joined(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		if s, err := strconv.Unquote(e.Value); err == nil && e.Kind == token.STRING {
			return s
		}
	case *ast.BinaryExpr:
		x := joined(e.X)
		y := joined(e.Y)
		if e.Op == token.ADD && x+y != "%s%s" {
			return x + y
		}
	}
	return "%s"
}

// TestTroubleshootingBeginsWithWhatTheProgramsPrint looks for the first cell of each row in the
// source.
func TestTroubleshootingBeginsWithWhatTheProgramsPrint(t *testing.T) {
	page, err := os.ReadFile(root + "/docs/reference/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	texts := printed(t)
	quotes := 0
	for _, row := range regexp.MustCompile("(?m)^\\| (`[^|]+) \\|").FindAllStringSubmatch(string(page), -1) {
		for _, quote := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(row[1], -1) {
			quotes++
			found := false
			for _, each := range texts {
				// At least a third of the quote must be the program's own words.
				found = found ||
					3*each.length() >= len(quote[1]) && each.mayBe(strings.ReplaceAll(quote[1], "…", "any text"))
			}
			if !found {
				t.Errorf("expected a sentence that a program prints, found %q", quote[1])
			}
		}
	}
	if quotes < 6 {
		t.Errorf("expected at least 6 quotes, found %d", quotes)
	}

}
