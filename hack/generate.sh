#!/usr/bin/env bash
# hack/generate.sh generates what follows from Go types: the deepcopy code, the CRDs, the manager's
# ClusterRole, the reference pages and the JSON Schema. It copies the CRDs, the RBAC rules, the
# alerts and the dashboards into the Helm chart, because a chart can only read its own files.
#
#   hack/generate.sh           writes them into the tree
#   hack/generate.sh --check   writes nothing; exit 1 with the names of the files that differ
#
# Both generate in a temporary copy, so a generator that fails half way does not leave half a tree.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
root=$PWD
target=generate
source hack/lib.sh
require_go

case ${1-} in
'' | --check) ;;
*)
	echo "usage: hack/generate.sh [--check]; found: $*" >&2
	exit 2
	;;
esac

# Paths that hold only generated files, relative to the root.
generated=(
	api/v1alpha1/zz_generated.deepcopy.go
	config/crd/bases
	config/crd/taudaemon.schema.json
	config/rbac/role.yaml
	charts/taudaemon/files
	docs/reference/codes.md
	docs/reference/commands.md
	docs/reference/configuration.md
	docs/reference/metrics.md
	docs/reference/risk-policy-reference.md
	docs/reference/status.md
)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tree"
tar -c --exclude='*_test.go' --exclude=testdata go.mod go.sum api config/monitoring controllers daemon specs |
	tar -x -C "$work/tree"
for path in "${generated[@]}"; do rm -rf "${work:?}/tree/$path"; done

go build -modfile=hack/tools/go.mod -o "$work/controller-gen" sigs.k8s.io/controller-tools/cmd/controller-gen
cd "$work/tree"
api=./api/v1alpha1
"$work/controller-gen" object "paths=$api"
"$work/controller-gen" crd "paths=$api" output:crd:dir=config/crd/bases
# The format date-time admits times that Go can't decode, such as one with a lowercase z. No marker can
# add a pattern to the times in Kubernetes' own types.
for crd in config/crd/bases/*.yaml; do
	awk -v pattern='^[0-9-]{10}T[0-9:]{8}([.][0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$' \
		'{ print } sub(/format: date-time$/, "pattern: ") { print $0 pattern }' "$crd" >"$work/crd"
	cp "$work/crd" "$crd"
done
# kubectl explain wraps a description again, so the line breaks of a Go comment would make it ragged. This
# joins the lines of each paragraph, and of each item of a list.
for crd in config/crd/bases/*.yaml; do
	awk '{ match($0, /^ */) }
		inside && NF && RLENGTH <= depth { inside = 0 }
		{ joins = inside && NF && continues && !/^ *[-*] /; continues = inside && NF }
		joins { sub(/^ */, " ") }
		!inside && /description: [|]-$/ { inside = 1; depth = RLENGTH }
		{ printf "%s%s", (joins || NR == 1 ? "" : "\n"), $0 }
		END { print "" }' "$crd" >"$work/crd"
	cp "$work/crd" "$crd"
done
"$work/controller-gen" rbac:roleName=taudaemon-manager paths=./controllers output:rbac:dir=config/rbac
cd "$root"
mkdir -p "$work/tree/docs/reference"
go build -ldflags '-s -w' -o "$work/" ./hack/reference ./daemon/cmd/taud ./controllers/cmd/kubectl-tau
"$work/reference" "$work" "$work/tree"
go run ./hack/crdschema <"$work/tree/config/crd/bases/taudaemon.io_taudaemons.yaml" >"$work/tree/config/crd/taudaemon.schema.json"
files=$work/tree/charts/taudaemon/files
mkdir -p "$files/rbac" "$files/monitoring"
cp "$work/tree"/config/crd/bases/*.yaml config/crd/user_roles.yaml config/admission/admission.yaml "$files/"
cp config/rbac/*.yaml "$files/rbac/"
cp config/monitoring/alerts.yaml config/monitoring/*.json "$files/monitoring/"
cp "$work/tree/config/rbac/role.yaml" "$files/rbac/" # the new one, in place of the tree's
rm "$files/rbac/kustomization.yaml"

if [[ ${1-} == --check ]]; then
	differ=0
	for path in "${generated[@]}"; do
		# A generator writes no file if it finds nothing to write, so both sides may lack the path.
		if [[ ! -e $path && ! -e $work/tree/$path ]]; then continue; fi
		diff -rqN "$path" "$work/tree/$path" >"$work/diff" && continue
		differ=1
		sed -E 's/^Files (.*) and .* differ$/differs from what is generated: \1/' "$work/diff" >&2
	done
	if ((differ)); then
		echo "run: make generate" >&2
		exit 1
	fi
	exit 0
fi
for path in "${generated[@]}"; do
	rm -rf "$path"
	if [[ ! -e $work/tree/$path ]]; then continue; fi
	mkdir -p "$(dirname "$path")"
	cp -r "$work/tree/$path" "$path"
done
