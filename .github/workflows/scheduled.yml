# The checks that are too slow for each push. Each job has its own runner, so they do not compete for the CPU.
name: Scheduled
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  checks:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: full, options: --full }
          - { name: soak, options: --soak 30 }
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      # GitHub guarantees only 14 GB. No check uses these SDKs.
      - name: Free disk space
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
      # Otherwise `full-disk` and `kafka/kgo` are skipped.
      - name: Allow user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # with the released commit
      - uses: ./.github/actions/toolchains
      # GitHub cancels a job after six hours. Failing earlier leaves time to upload the logs.
      - run: .ci/run ${{ matrix.options }}
        timeout-minutes: 340
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.name }}
          path: |
            target/logs
            tests/fuzz/artifacts
