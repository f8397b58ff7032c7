# Publishes a release when a tag such as v1.2.3 is pushed. It needs no setting: the files go to the
# tag's page, the images and the chart go to the repository's own container registry, and cosign signs
# with this workflow's identity. Users verify that identity, so do not rename this file.
#
# make lint checks this file, but it has never run. docs/internals/releases.md lists the steps
# that no test covers, and says how to require a reviewer or use another registry.
name: release
on:
  push:
    tags: ["v*"]
permissions: {}
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    environment: release
    permissions:
      contents: write # the files at the tag
      packages: write # the images and the chart
      id-token: write # the identity that signs
    env:
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # nobody else may have written what is released
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - name: Install the emulator for the arm64 program
        run: sudo apt-get -qq update && sudo apt-get -qq install -y --no-install-recommends qemu-user
      - name: Log in to the registry
        env:
          REGISTRY: ${{ vars.REGISTRY || format('ghcr.io/{0}', github.repository) }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
          # The repository's token is never sent to another registry.
          REGISTRY_PASSWORD: ${{ !vars.REGISTRY && github.token || secrets.REGISTRY_PASSWORD }}
        run: |
          printf '%s' "${REGISTRY_PASSWORD:?the variable REGISTRY needs this secret}" |
            docker login "${REGISTRY%%/*}" --username "$REGISTRY_USER" --password-stdin
          echo "REGISTRY=${REGISTRY,,}" >>"$GITHUB_ENV" # The name of an image must be in lower case.
      - name: make release
        run: make release KEYLESS=1 SOURCE="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Verify the signatures as a user would
        run: |
          cosign=$(hack/go run ./hack/programs/find cosign)/cosign
          signer=(--certificate-oidc-issuer https://token.actions.githubusercontent.com --certificate-identity
            "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/.github/workflows/release.yaml@refs/tags/$VERSION")
          cd "bin/release/$VERSION"
          "$cosign" verify-blob "${signer[@]}" --bundle SHA256SUMS.sigstore.json SHA256SUMS
          for name in "taudaemon:$VERSION" "taud:$VERSION" "charts/taudaemon:${VERSION#v}"; do
            "$cosign" verify "${signer[@]}" "${REGISTRY%/}/$name"
          done
      - name: Upload the files
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }} # such as v1.2.3-rc.1
        run: |
          find "bin/release/$VERSION" -maxdepth 1 -type f -exec \
            gh release create "$VERSION" --prerelease="$PRERELEASE" --verify-tag --title "$VERSION" --generate-notes {} +
