package main

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestOutputTakesTheFormatsOfKubectl(t *testing.T) {
	for line, want := range map[string]string{
		"status eth -o jsonpath={.status.ledger.head}":      "11a275302db9a0f1",
		"status eth -o go-template={{.status.ledger.size}}": "9423",
		"status -o jsonpath={.items[*].metadata.name}":      "eth",
		"why eth -o jsonpath={.missing}state={.state}":      "state=Quarantined",
		"why eth -o yaml": "name: eth\nstate: Quarantined\n",
		"why eth -o json": "{\n  \"name\": \"eth\",\n",
	} {
		got, err := run(t, nil, []client.Object{quarantined()}, strings.Fields(line)...)
		if err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("%s: expected %q, found %q and %v", line, want, got, err)
		}
	}
}

func TestOutputRefusesAFormatThatItCannotPrint(t *testing.T) {
	for line, want := range map[string]string{
		"status eth -o jsonpath":       "jsonpath=TEMPLATE",
		"status eth -o json=x":         `found "json=x"`,
		"status eth -o jsonpath={":     "unclosed action",
		"status eth -o go-template={{": "unclosed action",
		"ledger show eth -o yaml":      "expected json for records, found yaml",
	} {
		_, err := run(t, nil, []client.Object{quarantined()}, strings.Fields(line)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, found %v", line, want, err)
		}
	}
}

func TestOutputEscapesControlCharacters(t *testing.T) {
	for _, output := range []string{
		"yaml", "jsonpath={.metadata.annotations.note}", "go-template={{.metadata.annotations.note}}",
	} {
		td := quarantined()
		td.Annotations = map[string]string{"note": "\x1b[2J\u009b\x7fhidden"}
		got, err := run(t, nil, []client.Object{td}, "status", "eth", "-o", output)
		if err != nil || !strings.Contains(got, "hidden") || strings.ContainsAny(got, "\x1b\u009b\x7f") {
			t.Errorf("%s: expected the note without control characters, found %q and %v", output, got, err)
		}
	}
}
