# `.ci/run` has all checks; the README's commands also run on other systems.
name: CI
on: [push, pull_request]
permissions:
  contents: read
jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      # `.ci/run` needs more than 15 GB, and GitHub guarantees 14. No check uses these SDKs.
      - name: Free disk space
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # with the released commit
      - uses: mamba-org/setup-micromamba@v3 # for SeaweedFS, PostgreSQL and cargo-deny
        with: { init-shell: none }
      - uses: actions/setup-python@v7
        with: { python-version-file: .python-version }
      - uses: actions/setup-go@v7
        with: { go-version-file: tests/interop/clients/franz-go/go.mod, cache: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - name: Update Maven
        env: { MAVEN: 3.10.3 }
        run: |
          mvn -q -B dependency:unpack -Dartifact="org.apache.maven:apache-maven:$MAVEN:tar.gz:bin" -DoutputDirectory="$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-$MAVEN/bin" >>"$GITHUB_PATH"
      # `.ci/instructions` is skipped with any other compiler than the one that its counts name.
      - run: rustup default "$(sed -n '1s/^# rustc \([^ ]*\).*/\1/p' tests/performance/instructions/expected.tsv)"
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: logs, path: target/logs }
  codec:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: rustup update stable
      - run: cargo test-codec --locked --no-fail-fast
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - run: rustup update stable
      - run: cargo run --locked -p examples --example end_quorum_epoch
      - run: cargo test --locked --no-fail-fast
  compilers:
    strategy:
      matrix:
        rust: ["1.100.0", stable, nightly]
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install ${{ matrix.rust }} --profile minimal
      - run: cargo +${{ matrix.rust }} build --locked -p kafka-wire --all-features
