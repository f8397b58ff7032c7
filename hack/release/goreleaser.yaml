# The downloads of a release. The script run, in this folder, sets Go's flags and calls GoReleaser.
version: 2
project_name: taudaemon
dist: bin/dist

builds:
  - &program
    id: taud
    binary: taud
    main: ./daemon/cmd/taud
    goos: [linux, darwin]
    goarch: [amd64, arm64]
    goamd64: [v1]
    goarm64: [v8.0]
    ldflags: ["-s -w -X github.com/taudaemon/taudaemon/api/version.tag={{ .Tag }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
  - {<<: *program, id: kubectl-tau, binary: kubectl-tau, main: ./controllers/cmd/kubectl-tau}
  # The operator runs only in its image.
  - {<<: *program, id: manager, binary: manager, main: ./controllers/cmd/manager, goos: [linux]}

archives:
  - &archive
    id: taud
    ids: [taud]
    name_template: "{{ .Binary }}_{{ .Tag }}_{{ .Os }}_{{ .Arch }}"
    builds_info: {owner: root, group: root, mode: 0755, mtime: "{{ .CommitDate }}"}
    files:
      - {src: LICENSE, info: &text {owner: root, group: root, mode: 0644, mtime: "{{ .CommitDate }}"}}
      - {src: bin/THIRD_PARTY_LICENSES, strip_parent: true, info: *text}
  - {<<: *archive, id: kubectl-tau, ids: [kubectl-tau]}

nfpms:
  - ids: [taud]
    package_name: taud
    file_name_template: "taud_{{ .Tag }}_{{ .Os }}_{{ .Arch }}"
    formats: [deb, rpm]
    maintainer: The TauDaemon authors
    homepage: "{{ .Env.SOURCE }}"
    description: Runs a trading strategy under loss limits that the strategy can't change.
    license: Apache-2.0
    mtime: "{{ .CommitDate }}"
    rpm: {buildhost: localhost}
    # Minimal systems discard most of /usr/share/doc when they install a package.
    contents:
      - {src: LICENSE, dst: /usr/share/licenses/taud/LICENSE, file_info: *text}
      - {src: bin/THIRD_PARTY_LICENSES, dst: /usr/share/licenses/taud/THIRD_PARTY_LICENSES, file_info: *text}

sboms:
  - artifacts: binary
    documents: ["{{ .Binary }}_{{ .Tag }}_{{ .Os }}_{{ .Arch }}.cdx.json"]
    args: [$artifact, "--source-name={{ .Binary }}", "--source-version={{ .Tag }}", --output, cyclonedx-json=$document]
    env: [SYFT_CHECK_FOR_APP_UPDATE=false]

krews:
  - name: tau
    ids: [kubectl-tau]
    url_template: "{{ .Env.DOWNLOADS }}/{{ .ArtifactName }}"
    homepage: "{{ .Env.SOURCE }}"
    short_description: Inspect and control TauDaemon trading agents
    description: Shows the state of TauDaemon agents in words, checks their ledgers, and sells or stops on command.
    # Krew links only one program into PATH, so it can't install the script for completion.
    caveats: |
      To complete commands and names, write an executable file kubectl_complete-tau
      into a folder of your PATH:

        #!/bin/sh
        exec kubectl tau __complete "$@"
    skip_upload: true

checksum: {disable: true} # The script writes the checksums, so that they cover the chart and install.yaml.
release: {disable: true} # The workflow uploads the files once the images are pushed.
changelog: {disable: true}
