# The processors and the memory that this process may use. A container sees all of its host's, so the
# limits of its cgroups count too. Only a test sets limits_root, to a folder with its own proc and sys.
# shellcheck shell=bash

# cgroups CONTROLLER prints the folders of this process's cgroup and of its parents, in version 1 or 2.
# Inside a container, only the topmost folder may exist.
cgroups() {
  local controllers group base
  [ -r "${limits_root:-}/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers group; do
    [[ -z $controllers || ,$controllers, == *,$1,* ]] || continue
    base=${limits_root:-}/sys/fs/cgroup${controllers:+/$1}
    while [[ $group == /?* ]]; do
      echo "$base$group"
      group=${group%/*}
    done
    echo "$base"
  done <"${limits_root:-}/proc/self/cgroup"
}

# smallest prints the smallest positive number of its input's lines, rounded up. It ignores all other
# lines, such as the "max" of a cgroup without a limit.
smallest() {
  awk '$1 + 0 > 0 && (!least || $1 + 0 < least) { least = $1 + 0 } END { printf "%.0f\n", least + 0.499 }'
}

# processors prints the number of usable processors.
processors() {
  local dir
  {
    nproc || getconf _NPROCESSORS_ONLN
    echo "${GOMAXPROCS:-}"
    cgroups cpu | while read -r dir; do
      { cat "$dir/cpu.max" || paste "$dir/cpu.cfs_quota_us" "$dir/cpu.cfs_period_us" || true; } | awk '$2 { print $1 / $2 }'
    done
  } 2>/dev/null | smallest
}

# memory_mb prints the usable memory in MiB, or 0 if it is unknown.
memory_mb() {
  local dir
  {
    awk '$1 == "MemTotal:" { printf "%.0f\n", $2 * 1024 }' "${limits_root:-}/proc/meminfo" || sysctl -n hw.memsize || true
    cgroups memory | while read -r dir; do
      cat "$dir"/memory.{max,high,limit_in_bytes} || true
    done
  } 2>/dev/null | awk '{ printf "%.0f\n", $1 / 1048576 }' | smallest
}

# fitting_memory N prints N, or less if the memory does not hold N linkers or API servers of 1.2 GiB.
fitting_memory() {
  local mb
  mb=$(memory_mb)
  printf '%s\n' "$1" $((mb > 0 && mb < 1200 ? 1 : mb / 1200)) | smallest
}

# test_parallelism prints how many packages to test at once. Many tests wait, so that is two for each
# processor. More than eight would gain little, because the simulation alone is an eighth of the work.
test_parallelism() { fitting_memory "$(printf '%s\n' $((2 * $(processors))) 8 | smallest)"; }
