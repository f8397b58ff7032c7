package manifest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	metavalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// definition is an embedded CRD. Each part is prepared when it is first used.
type definition struct {
	structural func() *schema.Structural
	openAPI    func() validation.SchemaValidator
	compiled   *sync.Map // has a *cel.Validator for each path, with the rules of that field alone
}

var (
	tauDaemons   = newDefinition(crd.TauDaemon)
	riskPolicies = newDefinition(crd.RiskPolicy)
)

func newDefinition(text []byte) definition {
	structural := sync.OnceValue(func() *schema.Structural { return creationSchema(text) })
	return definition{
		structural: structural,
		openAPI: sync.OnceValue(func() validation.SchemaValidator {
			return validation.NewSchemaValidatorFromOpenAPI(structural().ToKubeOpenAPI())
		}),
		compiled: &sync.Map{},
	}
}

// rules returns the validator for the value at a path. The rules of a field are compiled once, when
// a manifest first has that field.
func (d definition) rules(path string, s schema.Structural, value any) cel.Validator {
	own, known := d.compiled.Load(path)
	if !known {
		alone := s
		alone.Properties = withoutRules(s).Properties
		compiled := cel.NewValidator(&alone, path == "", celconfig.PerCallLimit)
		own, _ = d.compiled.LoadOrStore(path, cmp.Or(compiled, &cel.Validator{Schema: &alone}))
	}
	v := *own.(*cel.Validator)
	v.Properties = map[string]cel.Validator{}
	fields, _ := value.(map[string]any)
	for name, field := range fields {
		if inner, found := s.Properties[name]; found {
			v.Properties[name] = d.rules(path+"."+name, inner, field)
		}
	}
	return v
}

// withoutRules returns s without any CEL rule.
func withoutRules(s schema.Structural) schema.Structural {
	s.XValidations = nil
	if s.Items != nil {
		s.Items = new(withoutRules(*s.Items))
	}
	s.Properties = maps.Clone(s.Properties)
	for name, inner := range s.Properties {
		s.Properties[name] = withoutRules(inner)
	}
	return s
}

// creationSchema returns the schema of a CRD that applies when a resource is created. That excludes
// the status, and the transition rules, which are the most expensive ones to compile.
func creationSchema(text []byte) *schema.Structural {
	var parsed extv1.CustomResourceDefinition
	must(yaml.Unmarshal(text, &parsed))
	published := parsed.Spec.Versions[0].Schema.OpenAPIV3Schema
	delete(published.Properties, "status")
	var props apiextensions.JSONSchemaProps
	must(extv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(published, &props, nil))
	s, err := schema.NewStructural(&props)
	must(err)
	(&schema.Visitor{Structural: func(s *schema.Structural) bool {
		s.XValidations = slices.DeleteFunc(s.XValidations, func(r extv1.ValidationRule) bool {
			return strings.Contains(r.Rule, "oldSelf")
		})
		return true
	}}).Visit(s)
	return s
}

// ruleText returns the source of all CEL rules of a TauDaemon.
var ruleText = sync.OnceValue(func() string {
	var text strings.Builder
	(&schema.Visitor{Structural: func(s *schema.Structural) bool {
		for _, r := range s.XValidations {
			text.WriteString(r.Rule + "\n")
		}
		return false
	}}).Visit(tauDaemons.structural())
	return text.String()
})

// must panics on an error in the embedded CRD, which no input can cause.
func must(err error) {
	if err != nil {
		panic(fmt.Errorf("embedded CRD: %w", err))
	}
}

// admit fills in the defaults of a new resource, and validates it.
func (d definition) admit(object map[string]any, p *agentspec.Problems) {
	shape := shapeCheck{definition: d, problems: p, malformed: len(*p) > 0}
	shape.resource(object)
	if !shape.malformed {
		d.setDefaults(object, p)
		d.validate(object, p)
	}
}

// setDefaults does what an API server does when it decodes a new resource with strict field
// validation.
func (d definition) setDefaults(object map[string]any, p *agentspec.Problems) {
	s := d.structural()
	delete(object, "status") // the output of kubectl get has one
	for _, path := range pruning.PruneWithOptions(object, s, true, schema.UnknownFieldPathOptions{
		TrackUnknownFieldPaths: true,
	}) {
		p.Add(path, "unknown field")
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(object, s)
	defaulting.Default(object, s)
}

// validate does what an API server does before it stores a new resource.
func (d definition) validate(object map[string]any, p *agentspec.Problems) {
	if want := v1alpha1.GroupVersion.String(); object["apiVersion"] != want {
		p.Add("apiVersion", "must be %s", want)
	}
	meta, _, unknown, err := objectmeta.GetObjectMetaWithOptions(object, objectmeta.ObjectMetaOptions{
		ReturnUnknownFieldPaths: true,
	})
	for _, path := range unknown {
		p.Add(path, "unknown field")
	}
	if err != nil || meta == nil || meta.Name == "" {
		p.Add("metadata",
			"must have a name, such as {name: my-agent}; quote a name, label or annotation that is a number")
		return
	}
	errs := metavalidation.ValidateObjectMeta(meta, meta.Namespace != "", anyName, field.NewPath("metadata"))
	errs = append(errs, validation.ValidateCustomResource(nil, object, d.openAPI())...)
	errs = append(errs, listtype.ValidateListSetsAndMaps(nil, d.structural(), object)...)
	if !slices.ContainsFunc(errs, blocksRules) {
		rules := d.rules("", *d.structural(), object)
		more, _ := rules.Validate(context.Background(), nil, d.structural(), object, nil,
			celconfig.RuntimeCELCostBudget)
		slices.Reverse(more) // a value's format comes before its range, and that before its relation to others
		errs = append(errs, more...)
	}
	// A CEL rule fails to evaluate when a value is invalid, so report only that value's own error.
	if causes := slices.DeleteFunc(slices.Clone(errs), isUnevaluated); len(causes) > 0 {
		errs = causes
	}
	reported := map[string]bool{}
	for _, earlier := range *p {
		reported[earlier.Path] = true
	}
	for _, e := range errs {
		// An integer out of its type's range.
		if _, at, found := strings.Cut(e.Detail, " in spec."); e.Field == "<nil>" && found {
			e.Field = "spec." + at
		} else if e.Field == "<nil>" { // the only rule on the whole resource is about its name
			e.Field = "metadata.name"
		}
		if !reported[e.Field] {
			p.Add(e.Field, "%s", message(e))
		}
		reported[e.Field] = true
	}
}

// anyName leaves the name to the CRD's own rule, which is stricter than that of Kubernetes.
func anyName(string, bool) []string { return nil }

// evaluating separates the error of a rule's evaluation from the rule's message.
const evaluating = " evaluating rule: "

func isUnevaluated(e *field.Error) bool { return strings.Contains(e.Detail, evaluating) }

// blocksRules reports whether CEL rules cannot be evaluated after e, as the API server decides it.
func blocksRules(e *field.Error) bool {
	return slices.Contains([]field.ErrorType{
		field.ErrorTypeNotSupported, field.ErrorTypeRequired, field.ErrorTypeTooLong, field.ErrorTypeTooMany,
		field.ErrorTypeTypeInvalid,
	}, e.Type)
}

// message returns the API server's message, without the path that it repeats, and without what is
// meant for programmers.
func message(e *field.Error) string {
	text := strings.TrimPrefix(strings.TrimPrefix(e.Detail, e.Field+" "), "in body ")
	text, _, _ = strings.Cut(text, " (e.g. ") // a regular expression follows
	if _, own, found := strings.Cut(text, evaluating); found {
		return own // its value is only the name of a type
	}
	switch {
	case e.Type == field.ErrorTypeRequired:
		return "is required"
	case e.Type == field.ErrorTypeDuplicate:
		return "duplicate entry"
	case strings.HasPrefix(text, "should match") && strings.Contains(text, "[KMGTPE]i"):
		text = "must be a quantity, such as 10Gi, 256Mi or 500m"
	case strings.HasPrefix(text, "should match"):
		text = "has a character that is not allowed"
	}
	switch v := e.BadValue.(type) {
	case int64:
		return text + got(v)
	case string:
		if v != "object" && v != "array" && v != "" {
			return text + got(v)
		}
	}
	return text
}
