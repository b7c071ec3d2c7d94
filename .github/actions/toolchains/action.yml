name: Toolchains
description: Installs the prerequisites of `.ci/run` that CONTRIBUTING.md lists
runs:
  using: composite
  steps:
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
      shell: bash
      env: { MAVEN: 3.10.3 }
      run: |
        mvn -q -B dependency:unpack -Dartifact="org.apache.maven:apache-maven:$MAVEN:tar.gz:bin" -DoutputDirectory="$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-$MAVEN/bin" >>"$GITHUB_PATH"
    # `.ci/instructions` is skipped with any other compiler than the one that its counts name.
    - name: Select the Rust version
      shell: bash
      run: |
        rustup default "$(sed -n '1s/^# rustc \([^ ]*\).*/\1/p' tests/performance/instructions/expected.tsv)"
