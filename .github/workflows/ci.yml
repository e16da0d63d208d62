name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  # The release workflow calls this one for its tag.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: swift:6.3-bookworm
      # The fault tests create network namespaces and mount small file systems.
      options: --privileged --init
    env:
      CREDENCE_RELEASED: /opt/released
      # Nightly runs, manual runs and releases include the long suite.
      SUITE: ${{ (github.event_name == 'pull_request' || github.event_name == 'push' && github.ref_type == 'branch') && '--ci' || '--all' }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build the previous releases.
          fetch-depth: 0
          persist-credentials: false
      - name: Prepare the container
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update
          apt-get install -y --no-install-recommends bzip2 curl
      # The tests install Helm, kube-apiserver, Traefik and actionlint with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - uses: actions/cache@v5
        with:
          path: ${{ env.CREDENCE_RELEASED }}
          key: released-${{ runner.arch }}-${{ hashFiles('Tests/Released/releases.json') }}
      - name: Build the previous releases
        run: Tests/Scripts/build-released "$CREDENCE_RELEASED"
      - name: Run the tests
        run: .ci/run "$SUITE" --fail-on-skip
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-log
          path: .build/test.log
          include-hidden-files: true

  instrumented:
    name: ${{ matrix.script }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        script: [fuzz --minutes 1, sanitize address, sanitize thread]
    container:
      image: swift:6.3-bookworm
      # LeakSanitizer needs ptrace, and ThreadSanitizer may need to turn off address space randomization for its process.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: apt-get update
      - run: Tests/Scripts/${{ matrix.script }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: findings-${{ strategy.job-index }}
          path: |
            .build-fuzz/findings
            .build-fuzz/logs
            .build-thread/report.*
          include-hidden-files: true
          if-no-files-found: ignore
