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
      - run: cargo run --locked -p examples --example end_quorum_epoch
      - run: cargo test --locked --no-fail-fast
  compilers:
    strategy:
      matrix:
        rust: ["1.88.0", "1.89.0", stable, nightly]
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install ${{ matrix.rust }} --profile minimal
      - if: matrix.rust != '1.88.0'
        run: cargo +${{ matrix.rust }} build --locked -p kafka-wire --all-features
      - if: matrix.rust == '1.88.0' # all features but crc-fast and gzip, which need 1.89
        shell: bash
        run: |
          features=$(sed -n '/^default = /,/^\[dependencies\]/s/^\([a-z0-9-]*\) = .*/\1/p' kafka-wire/Cargo.toml | grep -vx -e crc-fast -e gzip | xargs)
          cargo +1.88.0 build --locked -p kafka-wire --features "$features"
