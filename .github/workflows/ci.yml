name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    container:
      # The tests install Debian 12's packages as root.
      image: node:26-bookworm
      # --privileged: tests create network namespaces and mount disks. --init: tests wait for orphaned processes to end.
      options: --privileged --init --shm-size=1g
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let root use the checkout, which the runner's user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install the basic tools that the image lacks
        run: apt-get update && apt-get install --yes --no-install-recommends iproute2 jq less procps
      - run: .ci/run

  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Run the quick tests. With CI=true, those that need Linux would count as failures
        run: env -u CI npm test
