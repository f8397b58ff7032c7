package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFieldsLeavesOutInternalOnes(t *testing.T) {
	object := schema{Properties: map[string]schema{
		"books": {Description: "books is internal. It is a copy.", Properties: map[string]schema{"text": {}}},
		"url":   {Type: "string", Description: "url is internal or public.\n\nIt has no path."},
	}}
	want := "\n#### status.url\n\n*string*\n\n`url` is internal or public.\n\nIt has no path.\n"
	if diff := cmp.Diff(want, fields("status", object)); diff != "" {
		t.Errorf("fields (-want +got):\n%s", diff)
	}
}
