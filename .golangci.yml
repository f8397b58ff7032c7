version: "2"
run:
  build-tags: [e2e]
linters:
  default: standard # errcheck govet ineffassign staticcheck unused
  enable:
    - bidichk
    - bodyclose
    - contextcheck
    - copyloopvar
    - depguard
    - durationcheck
    - errname
    - errorlint
    - forbidigo
    - gocritic
    - godot
    - lll
    - makezero
    - misspell
    - nilerr
    - noctx
    - nolintlint
    - reassign
    - revive
    - unconvert
    - unparam
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      exclude-functions:
        # What a command prints, and writers that keep their first error for the end.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*encoding/csv.Writer).Write
    gocritic:
      disabled-checks: [appendAssign] # one buffer is grown through another name
    depguard:
      rules:
        # Pure packages: what they compute depends on their arguments alone.
        pure:
          files: ["**/daemon/{fixed,core}/*.go", "**/daemon/core/*/*.go", "**/daemon/internal/loop/watch/*.go", "**/daemon/tau/lang/*.go", "**/controllers/{desired,plan,status,witness}/*.go", "!**/*_test.go"]
          deny:
            - {pkg: os, desc: "pure packages read no files"}
            - {pkg: net, desc: "pure packages use no network"}
            - {pkg: math/rand, desc: "pure packages have no randomness"}
            - {pkg: math/rand/v2, desc: "pure packages have no randomness"}
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^(float32|float64)$
          msg: "no float on the way from a price to a decision or a record"
        - pattern: ^time\.(Now|Since|Until)$
          msg: "pure packages have no clock"
    lll:
      line-length: 120
      tab-width: 4
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022]
    revive:
      rules:
        - {name: exported, arguments: [disableChecksOnConstants]}
        - {name: package-comments}
        - {name: error-strings}
        - {name: receiver-naming}
        - {name: var-naming}
  exclusions:
    generated: strict
    rules:
      - path-except: daemon/(fixed|core|internal/loop/watch|ledger|tau/lang)/|controllers/(desired|plan|status|witness)/
        linters: [forbidigo]
      - path: daemon/ledger/ # writes files, and names some by the time; floats are forbidden there all the same
        text: time\.
        linters: [forbidigo]
      - text: resolve->Resolve # it may cancel an order, which has a deadline of its own
        linters: [contextcheck]
      - text: admit->validate # the CRD's rules run in memory, within a cost budget
        linters: [contextcheck]
      - path: daemon/internal/prove/ # explores in memory
        linters: [contextcheck]
      - path: daemon/test/model/fencing/ # the linter misses unexported methods behind a generic interface
        linters: [unused]
      - source: defer .*\.Close\(\) # what was written is closed by hand
        linters: [errcheck]
      # What can't be wrapped: a marker, a directive, a struct tag, a long raw string, a URL or hex.
      - source: '^\s*// \+|//nolint:|`(json|toml|yaml):"|`[^`]{80,}`|"[^" ]{80,} ?"'
        linters: [lll]
      - path: _test\.go
        linters: [forbidigo, noctx, unparam, errcheck]
formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/taudaemon/taudaemon]
issues:
  max-same-issues: 0 # show all at once
