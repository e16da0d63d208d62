name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Build the package and the tarball on Debian 12
        env:
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
        run: |
          mkdir .build-package
          docker run --rm --env DEBFULLNAME --env DEBEMAIL --volume "$PWD:/credence" --workdir /credence swift:6.3-bookworm sh -ec \
            'git config --global --add safe.directory /credence; cluster/release/artifacts "$0" packages' "$GITHUB_REF_NAME"
      - name: Start the tarball's server outside the build container
        run: cluster/release/artifacts "$GITHUB_REF_NAME" smoke-test
      - name: Build the image
        run: cluster/release/artifacts "$GITHUB_REF_NAME" image
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: .build-package/credence*
          include-hidden-files: true
          if-no-files-found: error

  draft:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      # The attestation needs these.
      id-token: write
      attestations: write
      artifact-metadata: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          path: .build-package
          merge-multiple: true
      - name: Package the chart and write the checksums
        run: |
          cluster/release/artifacts "$GITHUB_REF_NAME" chart
          cluster/release/artifacts "$GITHUB_REF_NAME" index
      - name: Attest that this workflow built the files from this commit
        uses: actions/attest@v4
        with:
          subject-path: |
            .build-package/credence*
            .build-package/SHA256SUMS
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        working-directory: .build-package
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md credence* SHA256SUMS
