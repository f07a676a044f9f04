name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # .ci/run installs the databases and the browser only as root. A runner's own user is not root, so the job runs in a
    # Debian container. Tests kill parents, and --init collects the orphans.
    container:
      image: node:26-bookworm
      options: --init --shm-size=1g
    env:
      # A container may not mount the small file system with which the tests fill a disk.
      REPLAB_TEST_MISSING: tmpfs
    steps:
      - uses: actions/checkout@v7
      # Some tests run git, which refuses a clone of another user.
      - run: chown -R root:root .
      # `replab engines install` needs it for MySQL, CouchDB and the newest PostgreSQL.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run full

  # replab is untested on macOS until this job has passed.
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.15.1
      - run: npm test
