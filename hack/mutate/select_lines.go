package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// pkg is what `go list` reports about a package.
type pkg struct {
	ImportPath, Name, Dir, Export      string
	GoFiles, Deps                      []string
	Imports, TestImports, XTestImports []string
}

func output(ctx context.Context, dir, program string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", program, strings.Join(args, " "), err, &stderr)
	}
	return out, nil
}

func goList(ctx context.Context, root string, args ...string) ([]*pkg, error) {
	const fields = "-json=ImportPath,Name,Dir,GoFiles,Deps,Imports,TestImports,XTestImports"
	out, err := output(ctx, root, "go", append([]string{"list", fields}, args...)...)
	if err != nil {
		return nil, err
	}
	var list []*pkg
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		p := new(pkg)
		if err := decoder.Decode(p); err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	return list, nil
}

// lineRange includes both of its ends.
type lineRange struct{ first, last int }

// lines maps a file's path in the module to its chosen lines. Nil chooses every line of every file.
type lines map[string][]lineRange

func (l lines) has(path string, line int) bool {
	return l == nil || slices.ContainsFunc(l[path], func(r lineRange) bool { return r.first <= line && line <= r.last })
}

func chosenLines(ctx context.Context, o options) (lines, error) {
	switch {
	case len(o.at) > 0:
		return namedLines(o.at)
	case o.since != "":
		return changedLines(ctx, o.root, o.since)
	case len(o.packages) == 0:
		return changedLines(ctx, o.root, "HEAD")
	}
	return nil, nil
}

func namedLines(places []string) (lines, error) {
	named := lines{}
	for _, place := range places {
		path, number, _ := strings.Cut(strings.TrimPrefix(place, "./"), ":")
		line, err := strconv.Atoi(number)
		if err != nil {
			return nil, fmt.Errorf("at must be file:line, got %q", place)
		}
		named[path] = append(named[path], lineRange{line, line})
	}
	return named, nil
}

var hunkHeader = regexp.MustCompile(`^@@ \S+ \+(\d+)(?:,(\d+))? @@`)

// changedLines returns the lines of the working tree that the commit lacks, untracked files too.
func changedLines(ctx context.Context, root, commit string) (lines, error) {
	diff, err := output(ctx, root, "git", "diff", "--unified=0", "--no-prefix", "--no-color", "--no-ext-diff",
		"--relative", commit, "--", "*.go")
	if err != nil {
		return nil, err
	}
	changed := lines{}
	path := ""
	for line := range strings.Lines(string(diff)) {
		if name, ok := strings.CutPrefix(line, "+++ "); ok {
			path = strings.TrimSpace(name)
		} else if match := hunkHeader.FindStringSubmatch(line); match != nil {
			first, _ := strconv.Atoi(match[1])
			count, err := strconv.Atoi(match[2])
			if err != nil {
				count = 1 // git omits a count of 1
			}
			changed[path] = append(changed[path], lineRange{first, first + count - 1})
		}
	}
	untracked, err := output(ctx, root, "git", "ls-files", "--others", "--exclude-standard", "*.go")
	if err != nil {
		return nil, err
	}
	for name := range strings.Lines(string(untracked)) {
		changed[strings.TrimSpace(name)] = []lineRange{{1, math.MaxInt}}
	}
	return changed, nil
}
