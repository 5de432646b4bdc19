name: Nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade tests build earlier commits
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: sudo env "PATH=$PATH" ./dev nightly --part build
      # The archive includes the sources and packages, because a build is current only if they keep their file times.
      - run: >-
          sudo tar --format=posix --zstd -cPf "$RUNNER_TEMP/build.tar.zst" --exclude='release-build/bin'
          --exclude='release-build/obj' "$GITHUB_WORKSPACE"
          "$(sudo env "PATH=$PATH" dotnet nuget locals global-packages --list | sed -n 's/^global-packages: //p')"
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: build
          path: ${{ runner.temp }}/build.tar.zst
          compression-level: 0
          retention-days: 1
  part:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: build
          path: ${{ runner.temp }}
      - run: sudo tar -xPf "$RUNNER_TEMP/build.tar.zst"
      - uses: ./.github/actions/setup
      - run: sudo env "PATH=$PATH" .ci/install all
      - run: sudo env "PATH=$PATH" ./dev nightly --part ${{ matrix.part }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: failure()
        with:
          name: nightly-logs-${{ matrix.part }}
          path: artifacts/ci
