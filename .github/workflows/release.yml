name: Release

on:
  push:
    tags: ["v*.*"]

permissions:
  contents: read

jobs:
  packages:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    container:
      image: swift:6.3-bookworm
      # The test of the image starts a Docker of its own.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
      - run: sh scripts/ci-packages
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: make packages
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.runner }}
          path: dist/swarmlab*

  image:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v5
      - run: |
          version=${GITHUB_REF_NAME#v}
          docker build --tag swarmlab --tag "swarmlab:$version" .
          docker run --rm swarmlab --version | grep -F "$version"
          docker save --output "swarmlab-$version-linux-$(dpkg --print-architecture)-image.tar" swarmlab
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ matrix.runner }}
          path: swarmlab-*-image.tar

  publish:
    needs: [packages, image]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          path: dist
          merge-multiple: true
      - run: echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - run: sh scripts/publish "$GITHUB_REF_NAME" "ghcr.io/${GITHUB_REPOSITORY,,}"
        shell: bash
      # Users of the action name its major version, as in `@v1`.
      - run: git push --force origin "HEAD:refs/tags/${GITHUB_REF_NAME%%.*}"
