# Gets the cluster's programs. hack/programs finds or builds those of third parties. Our own are in
# ../parts, and Go's build cache keeps them.
# shellcheck shell=bash

# find_programs DIR SET: prints the folder of a set of programs. A build from source gets the project's flags.
find_programs() (cd "$here/../.." && source hack/lib.sh && "$1/find" "$2")

# gather_parts DIR: fills DIR/bin with links to the programs, and DIR/images with image archives.
# A link keeps a program next to the libraries that came with it.
gather_parts() {
  local root=$here/../.. set folder program
  mkdir -p "$1"/{bin,images,tools}
  step_log=$1/build.log
  step "compiling hack/programs" "$root/hack/go" build -ldflags=-w -o "$1/find" ./hack/programs/find
  for set in "kubernetes kubectl kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy" "envtest etcd" \
    "containerd containerd containerd-shim-runc-v2 ctr" "runc runc" "coredns coredns"; do
    # This try is quiet. If the next one fails too, it reports every cause.
    if [ "${set%% *}" = runc ] && ! find_programs "$1" runc >/dev/null 2>&1; then
      say "building runc needs a C compiler and libseccomp"
      check_packages "${build_packages[@]}"
      install_packages
    fi
    folder=$(find_programs "$1" "${set%% *}") || exit 1
    for program in ${set#* }; do ln -s "$folder/$program" "$1/bin/"; done
  done
  step_log=$1/build.log
  step "volume provisioner, pause" "$root/hack/go" -C "$here/parts" build -ldflags "-s -w" -o "$1/bin/" ./localpv ./pause
  for program in coredns pause; do
    step "image of $program" "$root/hack/image/build" \
      "$1/images/$program.tar" "localhost/$program:v1" "$1/bin/$program=/$program"
  done
  step_log=/dev/null
  cp "$here/node/init" "$1/bin/node-init"
  # Only kubectl goes into the user's PATH. The rest would hide this machine's containerd and runc.
  cp -P "$1/bin/kubectl" "$1/tools/"
}
