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
        include:
          - { platform: linux-x64, runner: ubuntu-24.04 }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm }
          - { platform: osx-arm64, runner: macos-26 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - if: runner.os == 'macOS'
        name: Install the GNU tools that the scripts use
        run: |
          micromamba create --yes --prefix "$RUNNER_TEMP/gnu" --channel conda-forge bash coreutils findutils grep sed tar
          echo "$RUNNER_TEMP/gnu/bin" >>"$GITHUB_PATH"
      - run: .ci/install
      - run: ./dev release "${GITHUB_REF_NAME#v}"
        env:
          DYNACLUSTER_PLATFORMS: linux-x64 linux-arm64 osx-arm64
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: ${{ matrix.platform }}
          path: artifacts/release
          if-no-files-found: error
  publish:
    needs: [ci, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: release
    permissions:
      contents: write
      packages: write
      attestations: write
      id-token: write # signs the provenance, and is the trusted publisher on npm, PyPI and NuGet
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: '{linux,osx}-*'
          path: artifacts/platforms
      - run: pipx install twine==7.0.0
      - uses: NuGet/login@8d196754b4036150537f80ac539e15c2f1028841 # v1.2.0
        id: nuget
        with:
          user: ${{ vars.NUGET_USER }}
      - name: Upload
        id: upload
        run: |
          ./dev publish "${GITHUB_REF_NAME#v}" artifacts/platforms --upload
          cat artifacts/platforms/images >>"$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}
          NUGET_TOKEN: ${{ steps.nuget.outputs.NUGET_API_KEY }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }} # not set with trusted publishing; see CONTRIBUTING.md
      - name: Sign the provenance of the archives, packages and bills of materials
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-checksums: artifacts/platforms/SHA256SUMS
      - name: Sign the provenance of the image
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.upload.outputs.name }}
          subject-digest: ${{ steps.upload.outputs.digest }}
      - name: Sign the provenance of the image for tests
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.upload.outputs.name }}
          subject-digest: ${{ steps.upload.outputs.digest-local }}
      - name: Promote
        run: ./dev publish "${GITHUB_REF_NAME#v}" artifacts/platforms --promote
        env:
          GH_TOKEN: ${{ github.token }}
          NUGET_TOKEN: ${{ steps.nuget.outputs.NUGET_API_KEY }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
