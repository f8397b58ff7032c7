# Runs each tier of .ci/run as a job for each change, and `make test-full` and govulncheck nightly.
# The tests need root on Debian 12 and start a Kubernetes of their own. So they run in a privileged
# container: on the runner's cgroups, and with a /var/lib that is no overlay.
#
# make lint checks this file with actionlint. It has not run on a hosted runner yet.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        tier: ${{ fromJSON(github.event_name == 'schedule' && '["test-full"]' || '["test test-limited", "demo", "lint", "test-long", "e2e"]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The nightly tier builds earlier releases, so it needs the whole history.
          fetch-depth: ${{ github.event_name == 'schedule' && '0' || '1' }}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - name: govulncheck
        if: github.event_name == 'schedule'
        run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
      - name: .ci/run
        if: ${{ !cancelled() }}
        env:
          TARGETS: ${{ matrix.tier }}
        run: |
          sudo modprobe --all overlay br_netfilter nf_tables
          docker run --rm --privileged --cgroupns=host --shm-size=1g --volume /var/lib --env TARGETS \
            --volume "$PWD:/src" --workdir /src --volume "$(go env GOROOT):/usr/local/go:ro" \
            --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" debian:12 bash -ec '
              apt-get -qq update
              apt-get -qq install -y --no-install-recommends ca-certificates git make >/dev/null
              git config --global --add safe.directory /src
              PATH=$PATH:/usr/local/go/bin .ci/run $TARGETS'
