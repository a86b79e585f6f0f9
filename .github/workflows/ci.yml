name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    runs-on: ubuntu-24.04
    # The tests use Debian's packages of other clients, and some need root, namespaces and mounts.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    timeout-minutes: 90
    steps:
      - &checkout
        uses: actions/checkout@v5
        with:
          # The upgrade tests build the previous release.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - &java
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - &maven
        uses: ./.github/actions/setup-maven
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: target/check

  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - *checkout
      - *java
      - *maven
      - name: Build, start and install with the system's bash and tools
        run: |
          export PATH="/usr/bin:/bin:$PATH"
          bash --version | grep 'version 3\.2'
          ./barnabas build
          ./barnabas start &
          trap 'kill $!' EXIT
          for _ in {1..60}; do nc -z 127.0.0.1 9092 && break; sleep 1; done
          echo hello | ./barnabas produce greetings
          test "$(./barnabas consume greetings)" = hello
          ./barnabas install
      - &test-client
        name: Test the Java client and the testkit
        run: >-
          mvn -B -ntp -pl ":application,:testkit,:testkit-schemas" -am install
          "-Dtest=barnabas/client/**/*Test,barnabas/application/**/*Test,barnabas/testkit/**/*Test"

  windows:
    runs-on: windows-2025
    timeout-minutes: 45
    steps:
      - *checkout
      - *java
      - *maven
      - *test-client
