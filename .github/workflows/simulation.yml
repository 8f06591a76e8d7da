name: simulation

# Searches new random stories for one that breaks a guarantee of alerting. Each run takes its first
# seed from the clock, so it can fail while the code stays the same. The log has the seed and the
# story.
on:
  schedule:
    - cron: "43 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    name: make simulation
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: rust:1.100-trixie
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: make page
      - run: make simulation RUNS=261
