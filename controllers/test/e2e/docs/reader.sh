# The shell in which the commands of a page run. It does what a reader does who has two terminals.
# shellcheck shell=bash
# shellcheck disable=SC2016 # background evaluates its first argument
set -eEmuo pipefail
trap 'echo "failed: $BASH_COMMAND"' ERR
trap ctrl_c EXIT
[ -z "${ALONE:-}" ] || ip link set lo up

running=
# background READY COMMAND...: runs a command that lasts until Ctrl-C. The next commands run
# concurrently, as soon as READY succeeds.
background() {
  ctrl_c
  command "${@:2}" >"$OUT/background" 2>&1 &
  running=$!
  until eval "$1" >/dev/null 2>&1; do
    kill -0 "$running"
    sleep 0.1
  done
}

ctrl_c() {
  [ -n "$running" ] || return 0
  local ended=$running
  running=
  kill -INT -- "-$ended"
  wait "$ended" || [ $? = 130 ]
}

taud() {
  local flags=" ${*:2}" # taud why takes them too, except for the specs
  flags=${flags/ --specs-dir my-specs/}
  if [ "$1" = run ]; then background "command taud why $flags" taud "$@"; else command taud "$@"; fi
}

make() {
  if [ "$1" = try ]; then background 'bin/taud why --config bin/try/agent.yaml' make "$@"; else command make "$@"; fi
}

# The tests share one operator and the nodes. A command that would change them, or other namespaces,
# is only checked by the API server.
# controllers/test/e2e/install does the same in earnest.
kubectl() {
  case "$*" in
    port-forward* | "tau dashboard"*) background 'grep 127.0.0.1 "$OUT/background"' kubectl "$@" ;;
    get\ *) command kubectl "$@" ;;
    *taudaemon-system* | *"-k config/"* | *config/policy* | *--all-namespaces* | *" -A"* | drain\ * | *" node "* | \
      *" crd "* | *validatingadmissionpolicy*)
      [[ $* != *--server-side* ]] || set -- "$@" --force-conflicts
      command kubectl "$@" --dry-run=server ;;
    *) command kubectl "$@" ;;
  esac
}

helm() {
  case $1 in
    install | upgrade) set -- "$@" --dry-run=server ;;
    uninstall) set -- "$@" --dry-run ;;
  esac
  command helm "$@"
}
