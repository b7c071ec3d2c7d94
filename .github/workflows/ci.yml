# The checks for each push; scheduled.yml has the slow ones. The README's commands also run on other systems.
name: CI
on: [push, pull_request]
permissions:
  contents: read
jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # with the released commit
      - uses: ./.github/actions/toolchains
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
