name: Daily

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        # The subjects of broker/test/runner/subjects.ts.
        subject:
          - upgrades
          - diagnosis
          - faults
          - recovery
          - year
          - backups
          - deployment
          - operations
          - packages
          - manual
          - database-outages
          - storage
          - protocols
          - security
          - simulation
          - sdk
          - terminal
          - load
          - cluster
    container:
      # The tests install Debian 12's packages as root.
      image: node:26-bookworm
      # --privileged: tests create network namespaces and mount disks. --init: tests wait for orphaned processes to end.
      options: --privileged --init --shm-size=1g
    env:
      LANG: C.UTF-8
      CHASQUI_INSTALL: 'yes'
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let root use the checkout, which the runner's user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install the basic tools that the image lacks
        run: apt-get update && apt-get install --yes --no-install-recommends iproute2 jq less procps
      - name: Install micromamba, with which the tests get MySQL
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: npm run test:full -- --subject ${{ matrix.subject }}

  mutants:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      # The tests install Debian 12's packages as root.
      image: node:26-bookworm
      # --privileged: tests create network namespaces and mount disks. --init: tests wait for orphaned processes to end.
      options: --privileged --init --shm-size=1g
    env:
      LANG: C.UTF-8
      CHASQUI_INSTALL: 'yes'
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let root use the checkout, which the runner's user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install the basic tools that the image lacks
        run: apt-get update && apt-get install --yes --no-install-recommends iproute2 jq less procps
      - run: npm run mutants
      - name: Fail if a mutant needed another seed than the gate runs
        run: git diff --exit-code
