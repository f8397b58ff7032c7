package plan_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A condition is written for people, and one reason can have two meanings. What a decision must
// remember belongs in status.rollout or status.internal.
func TestDecisionsReadNoConditionOfTheAgent(t *testing.T) {
	ofOtherKinds := []string{"pod.Status", "bare.Status", "job.Status"}
	const onlyShowsThem = "../metrics.go"
	for _, pattern := range []string{"*.go", "../*.go", "../desired/*.go"} {
		names, err := filepath.Glob(pattern)
		if err != nil || len(names) == 0 {
			t.Fatalf("want files that match %s, got none and the error %v", pattern, err)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") || name == onlyShowsThem {
				continue
			}
			for _, owner := range ownersOfConditions(t, name) {
				if !slices.Contains(ofOtherKinds, owner) {
					t.Errorf("%s reads %s.Conditions; use a field of the status instead", name, owner)
				}
			}
		}
	}
}

// ownersOfConditions returns the x of each expression x.Conditions in a Go file.
func ownersOfConditions(t *testing.T, name string) (owners []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		if field, ok := node.(*ast.SelectorExpr); ok && field.Sel.Name == "Conditions" {
			owners = append(owners, types.ExprString(field.X))
		}
	}
	return owners
}
