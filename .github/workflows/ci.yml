name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  CARGO_TERM_COLOR: always

jobs:
  # Together, these jobs are `make test` and `make test-slow`.
  test:
    strategy:
      fail-fast: false
      matrix:
        only: [rust, browser, dashboard, scripts]
    name: both tiers, ONLY=${{ matrix.only }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # Debian as root: `make setup` installs RabbitMQ, NATS and the browser.
    container:
      image: rust:1.100-trixie
      # The privilege is for the tests that make network namespaces and mount a small disk.
      options: --shm-size=1g --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: rustup component add clippy rustfmt
      - if: matrix.only == 'rust' || matrix.only == 'browser'
        uses: Swatinem/rust-cache@v2.9.2
        with:
          shared-key: test
          save-if: ${{ matrix.only == 'rust' }}
          cache-on-failure: true
      - if: matrix.only != 'scripts'
        uses: actions/cache@v6
        with:
          path: ~/.npm
          key: npm-${{ hashFiles('static/package-lock.json') }}
      - name: make test, then make test-slow
        run: .ci/run
        env:
          ONLY: ${{ matrix.only }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.only }}
          path: |
            target/test-logs
            static/e2e/screenshots

  fuzz:
    name: the fuzz targets build
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: rust:1.100-trixie
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: Swatinem/rust-cache@v2.9.2
        with:
          workspaces: fuzz
      - run: cargo check --locked --manifest-path fuzz/Cargo.toml
        env:
          RUSTFLAGS: --cfg fuzzing

  # `make test` compiles none of the code for these systems.
  systems:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, windows-2025]
    name: tracker on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: rustup toolchain install 1.100 --profile minimal --no-self-update
      - uses: Swatinem/rust-cache@v2.9.2
      - run: cargo +1.100 check --locked -p resources-tracker

  images:
    name: docker compose up
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: docker compose up --build --detach --wait --wait-timeout 300
      - name: The page shows this machine
        run: |
          for _ in $(seq 30); do
            curl -fsS http://localhost:8888/api/v1/hosts | grep -F "\"host\":\"$(hostname)\"" && exit
            sleep 1
          done
          exit 1
      - name: Another machine can be added
        run: |
          ./open-hub.sh "$(hostname)"
          docker compose exec -T rabbitmq resources host add web-01 --print |
            grep -F 'amqps://tracker-web-01:' >/dev/null
      - name: The Compose file for a release can be made
        run: |
          scripts/release-compose.py example.com/resources 0 "$RUNNER_TEMP/hub"
          docker compose --project-directory "$RUNNER_TEMP/hub" config --quiet
      - name: The hub in one container starts
        run: |
          docker compose build all-in-one
          scripts/check-all-in-one.sh resources-all-in-one
      - if: failure()
        run: docker compose ps && docker compose logs
