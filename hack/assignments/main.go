// Assignments checks that each assignment in the given Go files has a statement of its own. It
// prints those that do not, and then exits with 1.
//
// It accepts the results of one call, the head of a for loop, and an assignment that needs the old
// value of one of its targets, such as a swap. It skips generated files.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
)

const (
	severalValues = "expected one assignment a statement, found several"
	fieldInHead   = "expected a statement of its own, found an assignment to a field in the head of an if"
)

func main() {
	status := 0
	for _, path := range os.Args[1:] {
		findings, err := check(path, nil)
		if err != nil {
			findings = []string{err.Error()}
		}
		for _, finding := range findings {
			fmt.Println(finding)
			status = 1
		}
	}
	os.Exit(status)
}

// check returns the findings in source, or in the file at path if source is nil.
func check(path string, source any) ([]string, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return nil, err
	}
	var findings []string
	report := func(n ast.Node, message string) {
		findings = append(findings, fmt.Sprintf("%s: %s", files.Position(n.Pos()), message))
	}
	inLoopHead := map[ast.Stmt]bool{}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.ForStmt:
			inLoopHead[n.Init] = true
			inLoopHead[n.Post] = true
		case *ast.IfStmt:
			if head, ok := n.Init.(*ast.AssignStmt); ok && slices.ContainsFunc(head.Lhs, isField) {
				report(head, fieldInHead)
			}
		case *ast.AssignStmt:
			if len(n.Rhs) > 1 && !inLoopHead[n] && !needsOldValue(n.Lhs, n.Rhs) {
				report(n, severalValues)
			}
		case *ast.ValueSpec:
			if len(n.Values) > 1 {
				report(n, severalValues)
			}
		}
	}
	return findings, nil
}

func isField(e ast.Expr) bool {
	_, ok := e.(*ast.SelectorExpr)
	return ok
}

// needsOldValue reports whether a later value or target mentions an earlier target. Separate
// statements would then give another result.
func needsOldValue(targets, values []ast.Expr) bool {
	for i, target := range targets {
		name := types.ExprString(target)
		for j := i + 1; j < min(len(targets), len(values)); j++ {
			if name != "_" && (mentions(targets[j], name) || mentions(values[j], name)) {
				return true
			}
		}
	}
	return false
}

// mentions reports whether name is e or a part of it. The x of p.x is no mention of a variable x.
func mentions(e ast.Expr, name string) bool {
	fields := map[ast.Expr]bool{}
	for n := range ast.Preorder(e) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			fields[selector.Sel] = true
		}
		if part, ok := n.(ast.Expr); ok && !fields[part] && types.ExprString(part) == name {
			return true
		}
	}
	return false
}
