name: audit

# Checks the dependencies. This is separate from `ci` and also runs weekly, because a new advisory can
# make it fail while the code stays the same.
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  cargo:
    strategy:
      fail-fast: false
      matrix:
        checks: [advisories, licenses bans sources]
    name: cargo deny check ${{ matrix.checks }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          rust-version: stable
          arguments: --locked --all-features
          command: check ${{ matrix.checks }}

  npm:
    name: npm audit
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # The packages that are bundled into the dashboard are devDependencies too, so none are omitted.
      - run: npm audit --package-lock-only --audit-level=moderate
        working-directory: static
