package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestSchemaAcceptsTheSamplesAndFindsMistakes(t *testing.T) {
	var printed strings.Builder
	var schema jsonschema.Schema
	execute([]string{"schema"}, &printed, &printed)
	if err := json.Unmarshal([]byte(printed.String()), &schema); err != nil {
		t.Fatal(err)
	}
	if schema.Properties["spec"].Properties["mode"].Description == "" {
		t.Error("expected a description of spec.mode, found none")
	}
	resolved, err := schema.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}
	validate := func(manifest string) error {
		var object any
		if err := yaml.Unmarshal([]byte(manifest), &object); err != nil {
			t.Fatal(err)
		}
		return resolved.Validate(object)
	}

	files, _ := filepath.Glob("../../../config/samples/*/*.yaml") // the pattern is valid
	samples := 0
	for _, file := range files {
		for manifest := range strings.SplitSeq(readText(t, file), "\n---\n") {
			if !strings.Contains(manifest, "\nkind: TauDaemon\n") {
				continue
			}
			samples++
			if err := validate(manifest); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
	if samples < 5 {
		t.Errorf("expected at least 5 samples, found %d", samples)
	}
	for mistake, field := range map[string]string{
		"risk: {stopLoss: 3}": "stopLoss", "mode: live": "mode", "risk: {stopLossBps: fast}": "stopLossBps",
		"notifications: {receivers: [{format: Slack, token: a}]}": "token",
	} {
		err := validate(configtest.Manifest(fastSpec, mistake))
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: expected an error about %s, found %v", mistake, field, err)
		}
	}
}
