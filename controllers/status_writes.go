package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// writeStatus replaces the status. If the CRD lacks some of its fields, writeStatus stores the rest,
// and returns the path of the first such field. The optimistic lock prevents writing the status to a
// new resource of the same name.
//
// The operator may not read CRDs, and the API server drops an unknown field without an error. A strict
// write names the field, but stores nothing, so on its own it would freeze the status.
func (r *TauDaemonReconciler) writeStatus(
	ctx context.Context, td *v1alpha1.TauDaemon, next *v1alpha1.TauDaemonStatus,
) (pruned string, err error) {
	target := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: td.Namespace, Name: td.Name}}
	strict := client.FieldValidation(metav1.FieldValidationStrict)
	err = replaceStatus(ctx, r.Client, target, td.ResourceVersion, next, strict)
	pruned = unknownField(err)
	if pruned != "" {
		err = replaceStatus(ctx, r.Client, target, td.ResourceVersion, next)
	}
	if client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("write status of TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	return pruned, nil
}

// strictFailure matches the only place where the API server names an unknown field. Its error also
// quotes the whole resource, but with escaped quotation marks, so a user's text can't match.
var strictFailure = regexp.MustCompile(`strict decoding error: unknown field "([^"]+)"`)

// unknownField returns the first field for which the API server has rejected a strict write, or "".
func unknownField(err error) string {
	if !apierrors.IsInvalid(err) {
		return ""
	}
	match := strictFailure.FindStringSubmatch(err.Error())
	if match == nil {
		return ""
	}
	return strings.Clone(match[1]) // The agent's memory must not keep the whole error alive.
}

// replaceStatus replaces a status, which costs less than computing a difference. It conflicts unless
// the object still has that resource version. The response is decoded into target.
func replaceStatus(
	ctx context.Context, c client.Client, target client.Object, resourceVersion string, next any,
	options ...client.SubResourcePatchOption,
) error {
	patch, err := json.Marshal([]map[string]any{
		{"op": "replace", "path": "/metadata/resourceVersion", "value": resourceVersion},
		{"op": "add", "path": "/status", "value": next},
	})
	if err != nil {
		return err
	}
	options = append(options, client.FieldOwner(FieldOwner))
	return c.Status().Patch(ctx, target, client.RawPatch(types.JSONPatchType, patch), options...)
}
