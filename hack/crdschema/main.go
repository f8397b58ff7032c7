package main

import (
	"encoding/json"
	"io"
	"log"
	"maps"
	"os"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

type object = map[string]any

// definition is the part of a CRD that is converted.
type definition struct {
	Spec struct {
		Group    string
		Names    struct{ Kind string }
		Versions []struct {
			Name   string
			Schema struct{ OpenAPIV3Schema object }
		}
	}
}

func main() {
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	var crd definition
	if err := yaml.Unmarshal(text, &crd); err != nil {
		log.Fatal(err)
	}
	if len(crd.Spec.Versions) != 1 {
		log.Fatalf("expected a CRD with one version, found %d", len(crd.Spec.Versions))
	}
	version := crd.Spec.Versions[0]
	root := version.Schema.OpenAPIV3Schema
	convert(root)
	root["$schema"] = "http://json-schema.org/draft-07/schema#"
	root["title"] = crd.Spec.Names.Kind
	root["required"] = []string{"apiVersion", "kind", "metadata", "spec"}
	maps.Copy(root["properties"].(object), object{
		"apiVersion": object{"const": crd.Spec.Group + "/" + version.Name},
		"kind":       object{"const": crd.Spec.Names.Kind},
		"metadata": object{
			"type":       "object",
			"required":   []string{"name"},
			"properties": object{"name": object{"type": "string"}},
		},
		"status": object{"type": "object"}, // the output of kubectl get has one
	})
	out := json.NewEncoder(os.Stdout)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	if err := out.Encode(root); err != nil {
		log.Fatal(err)
	}
}

// convert rewrites an OpenAPI schema and those in it.
func convert(s object) {
	properties, closed := s["properties"].(object)
	if closed {
		s["additionalProperties"] = false
	}
	if required, ok := s["required"].([]any); ok { // an API server sets defaults before it validates
		s["required"] = slices.DeleteFunc(required, func(name any) bool {
			return properties[name.(string)].(object)["default"] != nil
		})
	}
	maps.DeleteFunc(s, func(key string, _ any) bool {
		return key == "format" || strings.HasPrefix(key, "x-kubernetes-")
	})
	for _, child := range append(slices.Collect(maps.Values(properties)), s["items"], s["additionalProperties"]) {
		if child, ok := child.(object); ok {
			convert(child)
		}
	}
}
