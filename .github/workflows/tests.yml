# SPDX-License-Identifier: Apache-2.0
# Runs the short suite on each push and pull request, and the long suite every night, with a job for each part.
name: tests

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      suite:
        description: The suite to run
        type: choice
        options: [full, long]
        default: long

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # The parts of the long suite, as in build/dev; TestCommandTest compares the two lists. The short suite has none.
        part: >-
          ${{ fromJSON((inputs.suite == 'long' || github.event_name == 'schedule')
          && '["store", "demo", "memory", "large", "cluster", "damage", "kafka", "services", "tools", "console", "cold", "drills", "upgrade", "rehearsal", "chaos-modes", "chaos", "campaign", "mutants", "simulation", "fuzz", "copies", "core"]'
          || '[""]') }}
    env:
      PART: ${{ matrix.part }}
      SUITE: ${{ inputs.suite || (github.event_name == 'schedule' && 'long' || 'full') }}
      # The short suite's containers and disks must run here. Some long drills need kernel features that a runner may lack.
      FAIL_IF_UNSUPPORTED: ${{ github.event_name == 'push' || github.event_name == 'pull_request' }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds the last release from the history.
          fetch-depth: ${{ matrix.part != 'upgrade' && '1' || '0' }}
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # The runner's own Maven fetches it, outside the project.
      - name: Install Maven
        working-directory: ${{ runner.temp }}
        run: |
          mvn -B -q dependency:copy -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=.
          mkdir "$RUNNER_TOOL_CACHE/maven"
          tar -xzf apache-maven-3.10.3-bin.tar.gz --strip-components=1 -C "$RUNNER_TOOL_CACHE/maven"
      # build/fetch gets Helm, rclone and the newer Redis through micromamba.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none

      # The tests install Debian packages, mount disks and start their own Docker daemon, so they run as root in a privileged
      # Debian container. The daemon keeps its data in /tmp, which must be a volume: overlay file systems do not nest.
      - name: Run the tests
        run: |
          docker run --rm --init --privileged \
            --volume /dev:/dev --volume /tmp \
            --volume "$PWD:/meridian" --workdir /meridian \
            --volume "$HOME/.m2:/root/.m2" \
            --volume "$RUNNER_TOOL_CACHE:$RUNNER_TOOL_CACHE:ro" \
            --volume "$RUNNER_TEMP/bin/micromamba:/usr/local/bin/micromamba:ro" \
            --env JAVA_HOME --env SUITE --env PART --env FAIL_IF_UNSUPPORTED \
            --env "PATH=$(dirname "$(command -v node)"):$RUNNER_TOOL_CACHE/maven/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" \
            debian:bookworm bash -ec '
              apt-get -qq update
              apt-get -qq install -y --no-install-recommends ca-certificates git procps >/dev/null
              git config --global safe.directory "*"
              .ci/run "$SUITE" $PART'

      - name: Give the files back to the runner's user
        if: always()
        run: sudo chown -R "$(id -u)" . "$HOME/.m2"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ matrix.part || env.SUITE }}
          path: |
            target/*.log
            */target/*-reports
            */*/target/*-reports
            control-plane/console/target/npm.log
            control-plane/console/target/playwright
            control-plane/console/target/demo/output.log
            control-plane/console/target/demo/data/demo.log
            simulation/target/runs
            core/index/target/fuzz/*/*.*
            chaos-tests/target/chaos/*/*.log
            chaos-tests/target/chaos/*/report.txt
            chaos-tests/target/chaos/*/*.jsonl
