package main

import (
	"log"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: reference PROGRAMS TREE")
	}
	programs := os.Args[1]
	tree := os.Args[2]
	crds := filepath.Join(tree, "config/crd/bases/taudaemon.io_")
	for name, render := range map[string]func() (string, error){
		"configuration.md": func() (string, error) {
			return crdPage("Manifest", manifestIntro, crds+"taudaemons.yaml")
		},
		"risk-policy-reference.md": func() (string, error) {
			return crdPage("RiskPolicy", policyIntro, crds+"riskpolicies.yaml")
		},
		"codes.md": func() (string, error) {
			return codesPage(filepath.Join(tree, "config/monitoring/alerts.yaml"))
		},
		"status.md":   func() (string, error) { return statusPage(tree) },
		"commands.md": func() (string, error) { return commandsPage(programs) },
		"metrics.md":  metricsPage,
	} {
		page, err := render()
		if err == nil {
			err = os.WriteFile(filepath.Join(tree, "docs", "reference", name), []byte(page), 0o644)
		}
		if err != nil {
			log.Fatalf("%s: %v", name, err)
		}
	}
}

// head returns a page's title, and the notice that it is generated from source.
func head(title, source string) string {
	return "# " + title + "\n\n*This page is generated from " + source + " by `make generate`.*\n\n"
}

// link returns a link to a heading of the same page.
func link(text, heading string) string {
	return "[" + text + "](#" + strings.NewReplacer(".", "", " ", "-").Replace(strings.ToLower(heading)) + ")"
}

// escape keeps Markdown from reading a text as a table cell's end, as HTML or as a formula. It uses
// entities, because MkDocs would show a backslash.
var escape = strings.NewReplacer("|", "&#124;", "<", "&lt;", "$", "&#36;").Replace
