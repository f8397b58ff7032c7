package main

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// source is a file that may be mutated.
type source struct {
	pkg  *pkg
	path string // in the module
	text []byte
}

// mutant is one change to the text between two offsets of a file. It is compiled by putting before
// and after around that text. No line break is added, so line numbers stay right.
type mutant struct {
	id     int // its switch; positive
	file   *source
	line   int
	change string // for the report

	from, to      int
	before, after string      // ID in before stands for the id
	operator      token.Token // if set, the operator at operatorAt becomes a comma
	operatorAt    int

	pending []*test // tests that reach it and have not run with it
	passed  int
	caught  bool
}

func (m *mutant) String() string { return fmt.Sprintf("%s:%d: %s", m.file.path, m.line, m.change) }

// findMutants returns every mutant of the chosen lines, whether or not it compiles.
func findMutants(ctx context.Context, o options) ([]*mutant, error) {
	chosen, err := chosenLines(ctx, o)
	if err != nil {
		return nil, err
	}
	patterns := o.packages
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	packages, err := goList(ctx, o.root, patterns...)
	if err != nil {
		return nil, err
	}
	var all []*mutant
	for _, p := range packages {
		dir, err := filepath.Rel(o.root, p.Dir)
		if err != nil {
			return nil, err
		}
		inTests := strings.HasPrefix(dir, "daemon/test/") || strings.HasPrefix(dir, "controllers/test/")
		if inTests || isTestHelper(p) || len(o.packages)+len(o.at) == 0 && strings.HasPrefix(dir, "hack/") {
			continue
		}
		for _, name := range p.GoFiles {
			file := &source{pkg: p, path: filepath.Join(dir, name)}
			file.text, err = os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return nil, err
			}
			found, err := mutantsOf(file)
			if err != nil {
				return nil, err
			}
			for _, m := range found {
				if chosen.has(file.path, m.line) {
					all = append(all, m)
				}
			}
		}
	}
	return all, nil
}

func isTestHelper(p *pkg) bool {
	return strings.HasPrefix(p.Name, "fake") || strings.HasSuffix(p.Name, "test") && p.Name != "backtest"
}

// operators has, for each operator, its mutant and the function of switches.go.txt that picks one.
var operators = map[token.Token]struct {
	mutant token.Token
	call   string
}{
	token.LSS: {token.LEQ, "mutateLess"},
	token.LEQ: {token.LSS, "mutateAtMost"},
	token.GTR: {token.GEQ, "mutateGreater"},
	token.GEQ: {token.GTR, "mutateAtLeast"},
	token.ADD: {token.SUB, "mutateAdd"},
	token.SUB: {token.ADD, "mutateSubtract"},
	token.EQL: {mutant: token.NEQ},
	token.NEQ: {mutant: token.EQL},
}

// Plain error checks, log lines and locks are left alone. Their mutants would crowd the sample, and
// only the race detector can judge a lock.
var (
	errorCheck = regexp.MustCompile(`^\w*[eE]rr [!=]= nil$`)
	logOrLock  = regexp.MustCompile(`^(\w+\.)*([lL]og(ger)?(\(\))?\.\w+|R?(Lock|Unlock))\(|^_ = `)
)

// finder collects the mutants of one file.
type finder struct {
	file      *source
	positions *token.FileSet
	found     []*mutant
}

func mutantsOf(file *source) ([]*mutant, error) {
	f := finder{file: file, positions: token.NewFileSet()}
	tree, err := parser.ParseFile(f.positions, file.path, file.text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(tree) {
		return nil, err
	}
	ast.Inspect(tree, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.GenDecl:
			return n.Tok != token.CONST
		case *ast.BlockStmt:
			f.deleteEach(n.List)
		case *ast.CaseClause:
			f.deleteEach(n.Body)
		case *ast.CommClause:
			f.deleteEach(n.Body)
		case *ast.IfStmt:
			f.force(n.Cond, false)
		case *ast.BinaryExpr:
			f.binary(n)
		}
		return true
	})
	return f.found, nil
}

func (f *finder) offset(p token.Pos) int { return f.positions.Position(p).Offset }

// text returns a node's source on one line.
func (f *finder) text(n ast.Node) string {
	return strings.Join(strings.Fields(string(f.file.text[f.offset(n.Pos()):f.offset(n.End())])), " ")
}

func (f *finder) add(n ast.Node, result, before, after string) *mutant {
	m := &mutant{
		file:   f.file,
		line:   f.positions.Position(n.Pos()).Line,
		change: fmt.Sprintf("`%.100s` -> %s", f.text(n), result),
		from:   f.offset(n.Pos()),
		to:     f.offset(n.End()),
		before: before,
		after:  after,
	}
	f.found = append(f.found, m)
	return m
}

func (f *finder) deleteEach(statements []ast.Stmt) {
	for _, statement := range statements {
		switch s := statement.(type) {
		case *ast.AssignStmt:
			if s.Tok == token.DEFINE {
				continue
			}
		case *ast.ExprStmt, *ast.IncDecStmt:
		default:
			continue
		}
		if !logOrLock.MatchString(f.text(statement)) {
			f.add(statement, "deleted", "if !mutateOn(ID) { ", " }")
		}
	}
}

func (f *finder) force(condition ast.Expr, value bool) {
	if !errorCheck.MatchString(f.text(condition)) {
		f.add(condition, fmt.Sprint(value), fmt.Sprintf(" mutateForce(ID, %t, ", value), ")")
	}
}

func (f *finder) binary(n *ast.BinaryExpr) {
	if n.Op == token.LAND || n.Op == token.LOR {
		f.force(n.X, n.Op == token.LAND)
		f.force(n.Y, n.Op == token.LAND)
		return
	}
	operator, ok := operators[n.Op]
	if !ok || errorCheck.MatchString(f.text(n)) {
		return
	}
	result := fmt.Sprintf("`%.100s %s %.100s`", f.text(n.X), operator.mutant, f.text(n.Y))
	if operator.call == "" {
		f.add(n, result, " mutateNot(ID, ", ")")
		return
	}
	m := f.add(n, result, " "+operator.call+"(ID, ", ")")
	m.operator = n.Op
	m.operatorAt = f.offset(n.OpPos)
}
