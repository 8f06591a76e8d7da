# The commands for people and CI. `make help` lists them.

.DEFAULT_GOAL := help

PAGE_SOURCES := $(shell find static -name node_modules -prune -o -name dist -prune -o -name e2e -prune -o -type f -print) \
	$(shell find docs -name '*.md')
TARGET_DIR := $(abspath $(or $(CARGO_TARGET_DIR),target))

.PHONY: help
help: ## List the commands
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: setup
setup: ## Install what is missing on this machine for building and testing
	scripts/setup.sh test

# Tools for building only, without the broker and the browser of the tests.
.PHONY: tools
tools:
	@scripts/setup.sh build

# Tools for benchmarks and chaos, without the proxies of the tests.
.PHONY: instruments
instruments:
	@scripts/setup.sh measure

static/node_modules/.installed: static/package.json static/package-lock.json
	cd static && npm ci
	touch $@

static/dist/index.html: static/node_modules/.installed $(PAGE_SOURCES)
	cd static && npm run build

.PHONY: page
page: tools static/dist/index.html ## Build the page into static/dist

.PHONY: build
build: page ## Build the programs, with the page inside, into target/release
	scripts/build.sh

# ARCH="amd64 arm64" builds for both; `rustup target add` brings the other one's standard library.
.PHONY: packages
packages: page ## Build packages and archives into target/packages
	scripts/packages.sh $(ARCH)

# Apart from `make test`, as it needs a mirror of Debian and root. PREVIOUS_PACKAGES=FOLDER adds an
# upgrade from the packages there.
.PHONY: test-packages
test-packages: packages ## Use the packages on booted Debian machines, with both brokers
	scripts/test-packages.sh rabbitmq
	DEBIAN_RELEASE=trixie scripts/test-packages.sh rabbitmq
	scripts/test-packages.sh nats

# Apart from `make test`, as it needs root and 20 minutes.
.PHONY: test-checks
test-checks: build ## Check real servers from three places, and break targets, paths and the hub
	scripts/test-checks.py $(TARGET_DIR)/release

.PHONY: test-arm64
test-arm64: ## Build the tracker and the inspector for arm64, and run them under qemu-user
	scripts/test-arm64.sh

.PHONY: run
run: page ## Show this machine on http://localhost:8888/ (options: ARGS="--interval 500ms")
	cargo run --locked -p resources-cli --bin resources -- up $(ARGS)

.PHONY: reference
reference: tools ## Rewrite what is generated from the code: docs/reference and the page's types
	REWRITE_GENERATED=1 cargo test --locked -p resources-web -p resources-cli --lib --bins --test it generated_

.PHONY: lint
lint: tools lint-rust lint-docs lint-page ## Check format, lints, documentation and types

.PHONY: lint-rust
lint-rust:
	cargo fmt --all --check
	cargo clippy --workspace --all-targets --locked -- -D warnings

# With the examples, the libraries have the features with which clippy has checked them already.
.PHONY: lint-docs
lint-docs:
	RUSTDOCFLAGS=-Dwarnings cargo doc --workspace --no-deps --locked --lib --bin resources --examples

.PHONY: lint-page
lint-page: static/node_modules/.installed
	cd static && npm run lint
	cd static && npm run check

.PHONY: check
check: tools ## Check format, lints and types and run the unit tests, without a broker or a browser
	$(MAKE) --jobs=2 --output-sync=target check-rust check-page

# In the name of each unit test that needs a broker.
NEEDS_BROKER := real_broker

.PHONY: check-rust
check-rust: lint-rust
	scripts/run-tests.sh 2 --lib --bins -- --skip $(NEEDS_BROKER)

.PHONY: check-page
check-page: lint-page
	cd static && npm test

# One suite after the other: each keeps two cores busy, and together they only stall each other.
.PHONY: test
test: setup ## Check and test everything, with a broker and a browser
	$(MAKE) --jobs=2 --output-sync=target page check-page test-build
	$(MAKE) --jobs=1 --keep-going test-rust test-browser

# In a row, as cargo works on one build at a time.
.PHONY: test-build
test-build: check-rust
	$(MAKE) lint-docs test-programs
	MAKEFLAGS= cargo test --workspace --locked --doc

.PHONY: test-programs
test-programs:
	cargo test --workspace --locked --no-run --test '*'
	cargo build --workspace --locked --bins --examples

.PHONY: test-rust
test-rust: test-programs static/dist/index.html
	RUST_TEST_THREADS=4 $(TARGET_DIR)/debug/examples/with_broker sh -c \
		'scripts/run-tests.sh 1 --lib --bins -- $(NEEDS_BROKER) & \
		scripts/run-tests.sh 4 --test "*"; status=$$?; wait $$! && exit $$status'

.PHONY: test-browser
test-browser: test-programs static/dist/index.html
	cd static && RESOURCES_BIN=$(TARGET_DIR)/debug/resources node e2e/run.mjs

# A thousand trackers need more open files than a shell usually allows. docs/benchmarks.md
# explains ROWS, BEFORE, WARM_UP and RECORDING.
.PHONY: bench
bench: instruments build ## Measure all, or ONLY=fan-out,page, beside baselines; WRITE=1 writes docs/benchmarks.md
	ulimit -n $$(ulimit -H -n) && cargo bench --locked --bench pipeline -- $(if $(ONLY),--only $(ONLY)) $(if $(WRITE),--write) \
		$(if $(ROWS),--rows $(ROWS)) $(if $(BEFORE),--before $(abspath $(BEFORE))) $(if $(WARM_UP),--warm-up $(WARM_UP)) \
		$(if $(RECORDING),--recording $(abspath $(RECORDING)))

# How long faults last, how long the broker is down, and how many hosts sample how often. The seed
# decides the order of the faults and is printed, so that a run can be repeated. CHAOS_CLUSTER=1 kills
# nodes of a cluster of three instead; they share the machine, so fewer samples are sent.
# CHAOS_BROKER=nats runs the tests over NATS, CHAOS_SEND_EVERY=5s with that --send-every.
IN_CLUSTER := $(filter-out 0,$(CHAOS_CLUSTER))
CHAOS_BROKER ?= rabbitmq
CHAOS_MINUTES ?= 10
CHAOS_OUTAGE_MINUTES ?= $(CHAOS_MINUTES)
CHAOS_HOSTS ?= $(if $(IN_CLUSTER),100,200)
CHAOS_INTERVAL ?= $(if $(IN_CLUSTER),500ms,200ms)
CHAOS_SEND_EVERY ?= 0s
CHAOS_SEED ?= $(shell date +%s)

# Before anything is built.
ifneq ($(filter chaos,$(MAKECMDGOALS)),)
ifneq ($(filter-out rabbitmq nats,$(CHAOS_BROKER))$(word 2,$(CHAOS_BROKER)),)
$(error CHAOS_BROKER=$(CHAOS_BROKER) is no broker: use rabbitmq or nats)
endif
ifneq ($(and $(IN_CLUSTER),$(filter nats,$(CHAOS_BROKER))),)
$(error CHAOS_CLUSTER runs only with RabbitMQ: leave out CHAOS_CLUSTER or CHAOS_BROKER=nats)
endif
endif

.PHONY: chaos
chaos: export CHAOS_BROKER := $(CHAOS_BROKER)
chaos: export CHAOS_MINUTES := $(CHAOS_MINUTES)
chaos: export CHAOS_OUTAGE_MINUTES := $(CHAOS_OUTAGE_MINUTES)
chaos: export CHAOS_HOSTS := $(CHAOS_HOSTS)
chaos: export CHAOS_INTERVAL := $(CHAOS_INTERVAL)
chaos: export CHAOS_SEND_EVERY := $(CHAOS_SEND_EVERY)
chaos: export CHAOS_SEED := $(CHAOS_SEED)
chaos: instruments build ## Kill and disconnect every part for CHAOS_MINUTES=10; no sample may be missing
	cargo test --release --locked -p resources-cli --test chaos -- --nocapture --test-threads=1 \
		$(if $(IN_CLUSTER),--ignored cluster::,--include-ignored --skip cluster:: --skip a_short_run)

.PHONY: clean
clean: ## Remove everything that was built
	cargo clean
	rm -rf static/node_modules
	find static/dist -mindepth 1 ! -name .gitignore -delete
