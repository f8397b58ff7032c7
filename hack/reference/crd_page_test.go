package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFieldsLinkToAnIdenticalOne(t *testing.T) {
	object := schema{Required: []string{"a"}, Properties: map[string]schema{
		"a": {Type: "string", Description: "A URL."},
		"b": {Type: "string", Description: "A URL."},
		"c": {Properties: map[string]schema{"d": {Type: "string", Description: "A URL."}}},
	}}
	want := "\n#### spec.x.a\n\n*string* · **required**\n\nA URL.\n" +
		"\n#### spec.x.b\n\n*string*\n\nA URL.\n" +
		"\n### spec.x.c\n\n*object*\n" +
		"\n#### spec.x.c.d\n\nLike [spec.x.b](#specxb).\n"
	if diff := cmp.Diff(want, descriptions{}.fields("spec.x", object)); diff != "" {
		t.Errorf("fields (-want +got):\n%s", diff)
	}
}
