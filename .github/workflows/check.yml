# Runs .ci/run at each push: ./check, and then the remaining suites.
#
# This workflow has not been run. Only actionlint has checked it.
name: Check

on: [push, pull_request]

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The suites install Debian's packages, make namespaces and mount small disks.
    container:
      image: debian:bookworm
      options: --privileged --init
    steps:
      - name: Install Git
        run: |
          apt-get -q update
          apt-get -qy install --no-install-recommends ca-certificates git procps

      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"

      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3

      - uses: actions/setup-node@v5
        with:
          node-version: "26"

      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      - run: .ci/run

      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports
          path: target/check
