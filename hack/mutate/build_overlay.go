package main

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

//go:embed switches.go.txt
var switches string

const switchesFile = "zz_mutate.go"

func switchesFor(p *pkg, count int) []byte {
	return fmt.Appendf(nil, "package %s\n%s\nconst mutateCount = %d\n", p.Name, switches, count)
}

// render returns a file with its mutants compiled in. They may be nested.
func render(file *source, mutants []*mutant) []byte {
	type edit struct {
		at, order int
		insert    string
		remove    int
	}
	// Outer mutants open first and close last. Of two on the same text, one that replaces the
	// operator must be the inner one.
	mutants = slices.SortedStableFunc(slices.Values(mutants), func(a, b *mutant) int {
		return cmp.Or(a.from-b.from, b.to-a.to, a.operatorAt-b.operatorAt)
	})
	var edits []edit
	for i, m := range mutants {
		edits = append(edits,
			edit{at: m.from, order: i + 1, insert: strings.Replace(m.before, "ID", strconv.Itoa(m.id), 1)},
			edit{at: m.to, order: -i - 1, insert: m.after})
		if m.operatorAt > 0 {
			edits = append(edits, edit{at: m.operatorAt, insert: ",", remove: len(m.operator.String())})
		}
	}
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Or(a.at-b.at, a.order-b.order) })
	var out bytes.Buffer
	done := 0
	for _, e := range edits {
		out.Write(file.text[done:e.at])
		out.WriteString(e.insert)
		done = e.at + e.remove
	}
	out.Write(file.text[done:])
	return out.Bytes()
}

// draw returns a random sample of the candidates that compile, in the order of the source.
func draw(ctx context.Context, o options, candidates []*mutant) ([]*mutant, error) {
	c, err := newChecker(ctx, o.root, candidates)
	if err != nil {
		return nil, err
	}
	var sample []*mutant
	accepted := map[*source][]*mutant{}
	for _, i := range rand.New(rand.NewPCG(o.seed, 0)).Perm(len(candidates)) {
		if len(sample) == o.count || ctx.Err() != nil {
			break
		}
		m := candidates[i]
		m.id = len(sample) + 1
		together := append(slices.Clone(accepted[m.file]), m)
		if c.check(m.file, render(m.file, together)) == nil {
			accepted[m.file] = together
			sample = append(sample, m)
		} else if len(sample) == 0 {
			// Make sure that the mutant is to blame, and not the switches or the checker.
			if err := c.check(m.file, m.file.text); err != nil {
				return nil, err
			}
		}
	}
	slices.SortFunc(sample, func(a, b *mutant) int {
		return cmp.Or(cmp.Compare(a.file.path, b.file.path), a.from-b.from, cmp.Compare(b.change, a.change))
	})
	return sample, ctx.Err()
}

// checker type-checks a package in memory, which is much cheaper than a build that fails.
type checker struct {
	positions *token.FileSet
	imports   types.Importer
	parsed    map[string]*ast.File // unchanged files, by path
}

func newChecker(ctx context.Context, root string, candidates []*mutant) (*checker, error) {
	imports := []string{"cmp", "os", "strconv", "sync/atomic"} // of the switches
	for _, m := range candidates {
		imports = append(imports, m.file.pkg.Imports...)
	}
	slices.Sort(imports)
	packages, err := goList(ctx, root, append([]string{"-export", "-json=Export"}, slices.Compact(imports)...)...)
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	for _, p := range packages {
		exports[p.ImportPath] = p.Export
	}
	c := &checker{positions: token.NewFileSet(), parsed: map[string]*ast.File{}}
	c.imports = importer.ForCompiler(c.positions, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	return c, nil
}

// check returns the first error of the file's package, if the file had the given text.
func (c *checker) check(file *source, text []byte) error {
	var files []*ast.File
	for name, text := range map[string][]byte{file.path: text, switchesFile: switchesFor(file.pkg, 0)} {
		tree, err := parser.ParseFile(c.positions, name, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files = append(files, tree)
	}
	for _, name := range file.pkg.GoFiles {
		if name == filepath.Base(file.path) {
			continue
		}
		path := filepath.Join(file.pkg.Dir, name)
		if c.parsed[path] == nil {
			tree, err := parser.ParseFile(c.positions, path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			c.parsed[path] = tree
		}
		files = append(files, c.parsed[path])
	}
	config := types.Config{Importer: c.imports}
	_, err := config.Check(file.pkg.ImportPath, c.positions, files, nil)
	return err
}

// writeOverlay writes the mutated files into dir, and returns the file for go's -overlay flag.
func writeOverlay(dir string, mutants []*mutant) (string, error) {
	byFile := map[*source][]*mutant{}
	for _, m := range mutants {
		byFile[m.file] = append(byFile[m.file], m)
	}
	texts := map[string][]byte{}
	for file, list := range byFile {
		texts[filepath.Join(file.pkg.Dir, filepath.Base(file.path))] = render(file, list)
		texts[filepath.Join(file.pkg.Dir, switchesFile)] = switchesFor(file.pkg, len(mutants))
	}
	replace := map[string]string{}
	for path, text := range texts {
		replacement := filepath.Join(dir, fmt.Sprintf("%d.go", len(replace)))
		if err := os.WriteFile(replacement, text, 0o600); err != nil {
			return "", err
		}
		replace[path] = replacement
	}
	encoded, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, encoded, 0o600)
}
