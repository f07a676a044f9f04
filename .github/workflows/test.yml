name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        # The areas of .config/test/areas.ts. `core` also checks the types, the lint and unused code.
        area: [course, programs, challenges, postgres, redis, mariadb, mysql, etcd, couchdb, core]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs the databases and the browser only as root, and skips their tests otherwise. A runner's own user
    # is not root, so the job runs in a Debian container. Tests kill parents, and --init collects the orphans.
    container:
      image: node:20-bookworm
      options: --init --shm-size=1g
    steps:
      - uses: actions/checkout@v4
      # Some tests run git, which refuses a clone of another user.
      - run: chown -R root:root .
      # `replab engines install` needs it for MySQL, CouchDB and the newest PostgreSQL.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.area }}

  # replab is untested on macOS until this job has passed.
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm test
