name: Release
on:
  push:
    tags: ['v[0-9]*']
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  build:
    strategy:
      matrix:
        # These systems have glibc 2.35, the newest that the binaries may need.
        include:
          - { platform: linux-x64, runner: ubuntu-22.04 }
          - { platform: linux-arm64, runner: ubuntu-22.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/install
      - run: ./dev release "${GITHUB_REF_NAME#v}"
        env:
          DYNACLUSTER_PLATFORMS: linux-x64 linux-arm64
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          path: artifacts/release
          if-no-files-found: error
  publish:
    needs: [ci, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v5
        with:
          pattern: linux-*
          path: artifacts/platforms
      - run: pipx install twine==6.1.0
      - run: ./dev publish "${GITHUB_REF_NAME#v}" artifacts/platforms
        env:
          GH_TOKEN: ${{ github.token }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NUGET_TOKEN: ${{ secrets.NUGET_TOKEN }}
          PYPI_TOKEN: ${{ secrets.PYPI_TOKEN }}
