package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

const manifestIntro = `This page lists the settings of a TauDaemon, the manifest of one agent. The same file serves a
backtest, a host and a cluster. For a first manifest, see the [quick start](../start/quick-start.md).
In a cluster, the operator also writes [a status](status.md).

An *address* is 0x and 40 hex digits, in quotes. A *JSON path* begins with &#36;, such as
&#36;.result.c[0], and has at most 256 characters.
`

const policyIntro = `This page lists the settings of a RiskPolicy, which limits the agents of a namespace or a file.
[A risk policy](../kubernetes/risk-policy.md) shows how to use one. The operator also writes a status, whose fields
` + "`kubectl explain riskpolicy.status`" + ` describes.
`

const notation = `
- A required field must be set only if the object that contains it is.
- A decimal is a whole number, or a number in quotes such as "0.02". It has at most nine digits on
  each side of the point.
- A duration is a number with the unit ms, s, m, h or d, such as 1.5s, 5m or 30d. A day is 24 hours.
- 100 basis points (bps) are 1 %.
`

// firstSections are the sections that every user needs. The others follow in alphabetical order.
var firstSections = []string{"spec.economics", "spec.strategy", "spec.risk", "spec.tick", "spec.oracle", "spec.venue"}

type schema = apiextensionsv1.JSONSchemaProps

// kubernetesTypes names the fields that have one of Kubernetes' own types. They are not expanded.
var kubernetesTypes = map[string]string{
	"affinity": "Affinity", "conditions": "Condition", "resources": "ResourceRequirements",
	"tolerations": "Toleration", "topologySpreadConstraints": "TopologySpreadConstraint",
}

// formats maps the start of a validation message that many strings share to the name of their type.
var formats = map[string]string{
	"must be a whole number, or a decimal number": "decimal",
	"must be a duration in ms":                    "duration",
	"must be an address in quotes":                "address",
	"must be a path in the JSON document":         "JSON path",
}

// repeated matches the sentences for kubectl explain that the page shows with the type.
var repeated = regexp.MustCompile(` Default: \S+\.$| A whole number, or a decimal in quotes: "0\.5"\.`)

// crdPage returns the page of the spec of the CRD in a file: a section for each object, and in it a
// heading for each field, so that the site's search finds the field.
func crdPage(title, intro, file string) (string, error) {
	crd, err := readCRD(file)
	if err != nil {
		return "", err
	}
	spec := descriptions{}.fields("spec", crd.Schema.OpenAPIV3Schema.Properties["spec"])
	return head(title, "the comments in api/v1alpha1") + intro + notation + "\n## spec\n" + spec, nil
}

// readCRD returns the only version of the CRD in a file.
func readCRD(file string) (*apiextensionsv1.CustomResourceDefinitionVersion, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict(text, &crd); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if len(crd.Spec.Versions) != 1 {
		return nil, fmt.Errorf("%s: expected a CRD with one version, found %d", file, len(crd.Spec.Versions))
	}
	return &crd.Spec.Versions[0], nil
}

// fields returns an object's plain fields, and then its sections. The spec itself begins with links
// to its sections. A field that repeats an earlier one links there.
func (d descriptions) fields(path string, object schema) string {
	rank := func(name string) int {
		if i := slices.Index(firstSections, path+"."+name); i >= 0 {
			return i - len(firstSections)
		}
		if slices.Contains(object.Required, name) {
			return 0
		}
		return 1
	}
	names := slices.SortedFunc(maps.Keys(object.Properties), func(a, b string) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a, b))
	})

	var links []string
	var plain, sections strings.Builder
	for _, name := range names {
		field := object.Properties[name]
		inner := path + "." + name
		text := entry(name, field, slices.Contains(object.Required, name))
		if !hasSection(name, element(field)) {
			if first := d.first(text, inner); first != inner {
				text = "\nLike " + link(first, first) + ".\n"
			}
			fmt.Fprintf(&plain, "\n#### %s\n%s", inner, text)
			continue
		}
		level := "###"
		if path == "spec" {
			level = "##"
			links = append(links, link(name, inner))
		}
		fmt.Fprintf(&sections, "\n%s %s\n%s%s", level, inner, text, d.fields(inner, element(field)))
	}
	if len(links) == 0 {
		return plain.String() + sections.String()
	}
	return "\nSections: " + strings.Join(links, " · ") + "\n" + plain.String() + sections.String()
}

// entry returns a line with a field's type, default and valid values, and then its description.
func entry(name string, field schema, required bool) string {
	kind, valid := describe(name, field)
	facts := []string{"*" + kind + "*"}
	if required {
		facts = append(facts, "**required**")
	} else if field.Default != nil && field.Type != "object" && field.Type != "array" {
		facts = append(facts, "default `"+strings.Trim(string(field.Default.Raw), `"`)+"`")
	}
	text := "\n" + escape(strings.Join(append(facts, valid...), " · ")) + "\n"

	description := repeated.ReplaceAllString(field.Description, "")
	if description == "" {
		return text
	}
	if rest, found := strings.CutPrefix(description, name); found {
		description = "`" + name + "`" + rest
	}
	return text + "\n" + escape(description) + "\n"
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

func hasSection(name string, object schema) bool {
	return len(object.Properties) > 0 && kubernetesTypes[name] == "" && !isReference(object)
}

// describe returns a field's type and the constraints on its value. Rules that relate several
// fields are left to the descriptions.
func describe(name string, field schema) (kind string, valid []string) {
	s := element(field)
	switch kind = s.Type; {
	case hasSection(name, s):
		return plural(field, "object", nil)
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
		valid = append(valid, "one of "+strings.Join(values, ", "))
	}
	for _, rule := range s.XValidations {
		valid = append(valid, strings.TrimPrefix(rule.Message, "must be "))
		for prefix, format := range formats {
			if strings.HasPrefix(rule.Message, prefix) {
				kind = format
				valid = valid[:len(valid)-1]
			}
		}
	}
	valid = append(valid, bounds(s.Minimum, s.Maximum, "")...)
	if kind == "string" && hasTightLength(s) {
		valid = append(valid, bounds(s.MinLength, s.MaxLength, " characters")...)
	}
	return plural(field, kind, valid)
}

// hasTightLength reports whether a user may well reach a string's maximum length. Larger maximums
// only bound the cost of validation, and the error names them.
func hasTightLength(s schema) bool { return s.MaxLength != nil && *s.MaxLength < 128 }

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
