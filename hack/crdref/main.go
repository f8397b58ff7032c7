// Command crdref renders a CRD as a reference page, with one table for each object of its spec and
// status. hack/generate.sh runs it.
//
//	go run ./hack/crdref <CRD.yaml >docs/configuration.md
package main

import (
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// head follows the name of the kind.
const head = ` reference

This page lists every field of the manifest. It is generated from the CRD by ` + "`make generate`" + `.

- A required field must be set only if the object that contains it is.
- A decimal is a whole number, or a number in quotes such as "0.02". It has at most nine digits on
  each side of the point.
- A duration is a number with the unit ms, s, m or h, such as 250ms, 1.5s or 5m.
- 100 basis points (bps) are 1 %.
`

type schema = apiextensionsv1.JSONSchemaProps

// kubernetesTypes names the fields that have one of Kubernetes' own types. They are not expanded.
var kubernetesTypes = map[string]string{
	"affinity": "Affinity", "conditions": "Condition", "resources": "ResourceRequirements",
	"tolerations": "Toleration", "topologySpreadConstraints": "TopologySpreadConstraint",
}

// formats maps the start of a validation message that many strings share to the name of their type.
var formats = map[string]string{"must be a whole number, or a decimal number": "decimal", "must be a duration in ms": "duration"}

// defaultSentence ends a description for kubectl explain. The page has a column for it.
var defaultSentence = regexp.MustCompile(` Default: \S+\.$`)

func main() {
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict(text, &crd); err != nil {
		log.Fatal(err)
	}
	if len(crd.Spec.Versions) != 1 {
		log.Fatalf("expected a CRD with one version, found %d", len(crd.Spec.Versions))
	}
	fmt.Print("# ", crd.Spec.Names.Kind, head)
	for _, name := range []string{"spec", "status"} {
		printObject(name, crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties[name])
	}
}

// printObject prints the table of an object's fields, and then those of the objects in it.
func printObject(path string, object schema) {
	fmt.Printf("\n## %s\n\n| field | type | default | valid values | description |\n| --- | --- | --- | --- | --- |\n", path)
	names := slices.Sorted(maps.Keys(object.Properties))
	for _, name := range names {
		field := object.Properties[name]
		kind, valid := describe(path, name, field)
		value := ""
		if slices.Contains(object.Required, name) {
			value = "**required**"
		} else if field.Default != nil && field.Type != "object" && field.Type != "array" {
			value = "`" + string(field.Default.Raw) + "`"
		}
		description := defaultSentence.ReplaceAllString(strings.Join(strings.Fields(field.Description), " "), "")
		fmt.Printf("| `%s` | %s | %s | %s | %s |\n", name, kind, value, escape(strings.Join(valid, "; ")), escape(description))
	}
	for _, name := range names {
		if inner := element(object.Properties[name]); hasTable(name, inner) {
			printObject(path+"."+name, inner)
		}
	}
}

// element returns the schema of a list's items, or else the field's own.
func element(field schema) schema {
	if field.Items != nil {
		return *field.Items.Schema
	}
	return field
}

// isReference reports whether the object only names another one, as a secretRef does.
func isReference(object schema) bool {
	_, named := object.Properties["name"]
	return named && len(object.Properties) == 1
}

func hasTable(name string, object schema) bool {
	return len(object.Properties) > 0 && kubernetesTypes[name] == "" && !isReference(object)
}

// describe returns a field's type and the constraints on its value. Rules that relate several
// fields are left to the descriptions.
func describe(path, name string, field schema) (kind string, valid []string) {
	s := element(field)
	switch kind = s.Type; {
	case hasTable(name, s):
		return plural(field, fmt.Sprintf("[object](#%s)", strings.ToLower(strings.ReplaceAll(path+name, ".", ""))), nil)
	case kubernetesTypes[name] != "":
		return plural(field, "Kubernetes "+kubernetesTypes[name], nil)
	case isReference(s):
		return plural(field, "`{name: NAME}`", nil)
	case s.AdditionalProperties != nil:
		return "map", bounds[int64](nil, s.MaxProperties, " entries")
	case s.XIntOrString:
		kind = "quantity"
	}
	if len(s.Enum) > 0 {
		var values []string
		for _, v := range s.Enum {
			values = append(values, "`"+strings.Trim(string(v.Raw), `"`)+"`")
		}
		valid = append(valid, strings.Join(values, ", "))
	}
	for _, rule := range s.XValidations {
		valid = append(valid, strings.TrimPrefix(rule.Message, "must be "))
		for prefix, format := range formats {
			if strings.HasPrefix(rule.Message, prefix) {
				kind, valid = format, valid[:len(valid)-1]
			}
		}
	}
	valid = append(valid, bounds(s.Minimum, s.Maximum, "")...)
	if kind == "string" {
		valid = append(valid, bounds(s.MinLength, s.MaxLength, " characters")...)
	}
	return plural(field, kind, valid)
}

// plural turns the description of an element into that of the field, which may be a list.
func plural(field schema, kind string, valid []string) (string, []string) {
	if field.Items == nil {
		return kind, valid
	}
	return "list of " + kind, append(valid, bounds(field.MinItems, field.MaxItems, " items")...)
}

// bounds describes a range, of which either end may be open. It returns nil if both are.
func bounds[T int64 | float64](low, high *T, unit string) []string {
	switch {
	case low != nil && high != nil:
		return []string{fmt.Sprintf("%d to %d%s", int64(*low), int64(*high), unit)}
	case low != nil:
		return []string{fmt.Sprintf("at least %d%s", int64(*low), unit)}
	case high != nil:
		return []string{fmt.Sprintf("at most %d%s", int64(*high), unit)}
	}
	return nil
}

// escape keeps Markdown from reading a text as a table cell's end, as HTML or as a formula.
var escape = strings.NewReplacer("|", `\|`, "<", `\<`, "$", `\$`).Replace
