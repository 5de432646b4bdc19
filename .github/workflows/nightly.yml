name: Nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  nightly:
    # The release step rejects binaries that need a newer glibc than this system has.
    runs-on: ubuntu-22.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build earlier commits
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: sudo env "PATH=$PATH" .ci/install all
      - run: sudo env "PATH=$PATH" ./dev nightly
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: nightly-logs
          path: artifacts/ci
