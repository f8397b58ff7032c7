package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/config/manifest"
)

// dataFiles returns the files that the values of --data name for each selected agent. A value is
// KEY=FILE, where KEY is the name or the market of an agent in the file. A single agent needs no key.
func dataFiles(values []string, all, selected *manifest.Account) (map[*manifest.File][]string, error) {
	var names []string
	for _, f := range all.Agents {
		names = append(names, f.Identity().Name)
	}
	files := map[*manifest.File][]string{}
	for _, value := range values {
		key, path, keyed := strings.Cut(value, "=")
		at := slices.IndexFunc(all.Agents, func(f *manifest.File) bool { return f.Identity().Matches(key) })
		switch first := selected.Agents[0]; {
		case len(selected.Agents) == 1 && (!keyed || isPath(value)):
			files[first] = append(files[first], value)
		case at >= 0 && path != "":
			files[all.Agents[at]] = append(files[all.Agents[at]], expand(path)...)
		default:
			return nil, fmt.Errorf("--data: expected KEY=FILE, with the name or the market of an agent (%s), found %q",
				strings.Join(names, ", "), value)
		}
	}
	var missing []string
	for _, f := range selected.Agents {
		if files[f] == nil {
			missing = append(missing, f.Identity().Name)
		}
	}
	if missing != nil {
		return nil, fmt.Errorf("--data: expected a file for each market, found none for %s; add --data %s=FILE, "+
			"or name one market with --agent", strings.Join(missing, ", "), missing[0])
	}
	return files, nil
}

func isPath(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// expand returns the files that match a pattern, which a shell leaves alone after KEY=.
func expand(pattern string) []string {
	if matches, _ := filepath.Glob(pattern); matches != nil && !isPath(pattern) { // none if it is malformed
		return matches
	}
	return []string{pattern}
}
