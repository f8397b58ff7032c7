package daemon_test

import (
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestEachPackageOfTheProgramsIntroducesItselfInDocGo(t *testing.T) {
	g := imports(t)
	mains := g.match(t, programs...)
	for _, folder := range slices.Concat(mains, slices.Sorted(maps.Keys(g.linked(mains...)))) {
		if !ours(folder) {
			continue
		}
		name := path.Join("..", folder, "doc.go")
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Error(err)
			continue
		}
		want := "Package " + file.Name.Name + " "
		if file.Name.Name == "main" {
			want = "Command " + path.Base(folder) + " "
		}
		if got, _, _ := strings.Cut(file.Doc.Text(), "\n"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: want a package comment that begins with %q, got %q", name, want, got)
		}
	}
}
