# Starts and stops the demo's cluster. hack/demo/run sources this file, and describes the four kinds.
# shellcheck shell=bash disable=SC2154,SC2086 # run sets the variables, and none holds a space

cluster_pid='' started=''
# The images that kind brings depend on its version, and may be older than the chart allows.
kind_image=kindest/node:v1.34.0

# own_cluster: only a cluster of the demo's own may be drained. Only there do the agents trust the
# simulated exchange and object store, which a Live agent and an archive need.
own_cluster() { [ "$CLUSTER" != current ]; }

# about_the_node is|was prints what the demo's first and last lines add if the node is simulated.
about_the_node() {
  [ "$CLUSTER" != simulated ] ||
    echo " The node $1 SIMULATED. For real nodes, run make demo CLUSTER=kind, or CLUSTER=local as root."
}

# check_cluster ends the demo if the chosen cluster lacks a prerequisite.
check_cluster() {
  local tool missing='' instead="Without CLUSTER, the demo needs neither root nor Docker."
  own_cluster && unset IMAGE TAUD_IMAGE EXCHANGE_IMAGE STRATEGY_IMAGE
  case $CLUSTER in
    simulated) require_python ;;
    local)
      [ "$(uname -s) $(id -u)" = "Linux 0" ] || refuse "CLUSTER=local needs root on Linux. $instead"
      ! hack/cluster/cluster kubeconfig >/dev/null 2>&1 ||
        refuse "a cluster is up already. Stop it with hack/cluster/cluster down, or use it with CLUSTER=current." ;;
    kind)
      for tool in kind kubectl; do command -v $tool >/dev/null || missing+=", $tool"; done
      docker info >/dev/null 2>&1 || missing+=", a running Docker engine"
      [ -z "$missing" ] ||
        refuse "CLUSTER=kind needs what this machine lacks:${missing#,}. See https://kind.sigs.k8s.io/docs/user/quick-start. $instead"
      kind version | awk '{ split($2, v, "."); exit v[1] == "v0" && v[2] < 30 }' ||
        refuse "CLUSTER=kind needs kind 0.30 or later for Kubernetes 1.34, and this is $(kind version). $instead"
      ! kind get clusters 2>/dev/null | grep -x taudaemon-demo >/dev/null ||
        refuse "a cluster is up already. Stop it with: kind delete cluster --name taudaemon-demo" ;;
    current)
      command -v kubectl >/dev/null || refuse "CLUSTER=current needs kubectl, and PATH has none. $instead"
      kubectl version --request-timeout 10s >/dev/null || refuse "CLUSTER=current needs a cluster that kubectl reaches. $instead" ;;
    *) refuse "CLUSTER must be simulated, local, kind or current, got \"$CLUSTER\"" ;;
  esac
}

# gather_programs links the programs into $work/programs, and puts that folder first in PATH.
gather_programs() {
  local from=${PROGRAMS:-bin/demo-programs} sets=helm program python
  local programs="taud kubectl-tau manager exchange helm"
  if [ "$CLUSTER" = simulated ]; then
    sets+=" envtest"
    programs+=" cluster kube-apiserver etcd kubectl"
    # A launcher such as pyenv's needs the user's variables, which a pod does not get.
    python=$(python3 -c 'import sys; print(sys.executable)')
    ln -s "$python" $work/programs/python3
  fi
  if [ -z "${PROGRAMS:-}" ]; then
    heading "Fetching and building the programs"
    # The compiler's progress bypasses the filter, because it must see whether it is on a terminal.
    hack/demo/programs "$from" $sets | without_routine
  fi
  for program in $programs; do
    [ -x "$from/$program" ] || fail "expected the program $program in $from, found none"
    ln -s "$(cd "$from" && pwd)/$program" $work/programs/
  done
  PATH=$PWD/$work/programs:$PATH
}

# without_routine indents progress, and drops the lines about steps that took only seconds. It outlives
# an interrupt, so that a program can report how it stops.
without_routine() (
  trap '' INT TERM
  while IFS= read -r line; do
    case $line in
      *:\ [0-9].[0-9]\ s | *'since the start' | 'programs: '*', in /'* | *'use it with:'*) ;;
      *) printf '   %s\n' "$line" ;;
    esac
  done
)

start_simulated() {
  heading "Starting a real kube-apiserver and etcd, and a simulated node that runs each pod as a local process"
  export KUBECONFIG=$PWD/$work/kubeconfig KUBECACHEDIR=$PWD/$work/cache # the user's contexts stay as they are
  cluster "$PWD/$work" "$PWD/$work/programs" >$work/cluster.log 2>&1 &
  cluster_pid=$!
  await "the API server" test -e "$KUBECONFIG"
}

cluster_has_ended() { [ -n "$cluster_pid" ] && ! kill -0 "$cluster_pid" 2>/dev/null; }

start_local() {
  heading "Starting a real Kubernetes on this machine. The first time, that can take 15 minutes."
  started=yes
  hack/cluster/cluster up 1 2>&1 | without_routine
  eval "$(hack/cluster/cluster shell-env)"
  heading "Building the images"
  hack/image/build $work/taudaemon.tar localhost/taudaemon:dev $work/programs/manager=/manager >/dev/null
  hack/image/build $work/taud.tar localhost/taud:dev $work/programs/taud=/taud >/dev/null
  hack/image/build $work/exchange.tar localhost/demo-exchange:dev $work/programs/exchange=/exchange >/dev/null
  # This cluster reaches no registry, so this machine's Python stands in for python:3.13-slim.
  STRATEGY_IMAGE=localhost/python:dev
  hack/image/python $work/python.tar $STRATEGY_IMAGE | sed '/ sha256:/d' | indent
  hack/cluster/cluster load $work/*.tar 2>&1 | without_routine
}

start_kind() {
  heading "Starting a kind cluster. The first time, that can take some minutes."
  export KUBECONFIG=$PWD/$work/kubeconfig # the user's contexts stay as they are
  started=yes
  kind create cluster --name taudaemon-demo --image $kind_image --wait 120s
  heading "Building the images"
  # On Linux, Go has compiled these programs already.
  GOOS=linux compile build -ldflags "-s -w" -o $work/linux/ ./daemon/cmd/taud ./controllers/cmd/manager ./daemon/test/fake/exchange
  chmod a+rx $work/linux/*
  local entry
  for entry in taudaemon=manager taud=taud demo-exchange=exchange; do
    printf 'FROM scratch\nCOPY %s /\nUSER 65532:65532\n' "${entry#*=}" |
      docker build --quiet --tag "localhost/${entry%=*}:dev" --file - $work/linux >/dev/null
    kind load docker-image "localhost/${entry%=*}:dev" --name taudaemon-demo
  done
}

start_current() { heading "Using the cluster of the context $(kubectl config current-context)"; }

stop_cluster() {
  local logs=
  case $CLUSTER in
    simulated)
      [ -n "$cluster_pid" ] || return 0
      kill "$cluster_pid" 2>/dev/null
      [ -n "$passed" ] || echo "The logs of the pods are in $work/pods."
      wait "$cluster_pid" ;;
    local)
      [ -n "$started" ] || return 0
      [ -n "$passed" ] || logs=$(mktemp -d "${TMPDIR:-/tmp}/taudaemon-demo.XXXXXX")
      hack/cluster/cluster down ${logs:+--logs "$logs"} ;;
    kind) [ -z "$started" ] || kind delete cluster --name taudaemon-demo ;;
    current) [ -z "$has_namespace" ] || kubectl delete namespace $namespace --wait=false ;;
  esac
}
