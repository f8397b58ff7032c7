# Proposes updates of dependencies. This file has not run yet. Dependabot can't see the versions in
# hack/programs/pinned_versions.go, that of govulncheck in workflows/ci.yaml, or uPlot: update those by hand.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /hack/cluster/parts, /hack/image, /daemon/test/integration, /hack/tools, /hack/tools/*]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      # Each version of controller-runtime compiles with only one version of Kubernetes' libraries.
      kubernetes:
        patterns: [k8s.io/*, sigs.k8s.io/*]
      others:
        patterns: ["*"]
        exclude-patterns: [k8s.io/*, sigs.k8s.io/*]
  - package-ecosystem: npm
    directories: [/hack/linters, /daemon/test/integration/browser, /daemon/test/integration/evm]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
  - package-ecosystem: pip
    directory: /hack/site
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
  - package-ecosystem: docker
    directories: [/, /config/samples/strategies]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
