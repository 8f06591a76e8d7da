# Each entry gets one pull request for all of its routine updates. A new major version of a crate or
# an npm package gets its own, as it may need changes to the code.
version: 2
updates:
  # fuzz/ has its own lock file, which must follow the manifests of the crates that it tests.
  - package-ecosystem: cargo
    directories: [/, /fuzz]
    schedule:
      interval: monthly
    groups:
      crates:
        patterns: ["*"]
        # Cargo.toml says why these two are pinned. Each gets its own pull request.
        exclude-patterns: [async-nats, minijinja]
        update-types: [minor, patch]

  - package-ecosystem: npm
    directory: /static
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # The types describe the oldest version of Node.js that can build the dashboard.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      # typescript-eslint does not accept TypeScript 7.
      - dependency-name: typescript
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  # The images are checked weekly, as the broker's port is open to other hosts.
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: weekly
    groups:
      # Other updates get their own pull requests. The compiler must be the version in Cargo.toml, and
      # RabbitMQ can take over the data of only some older versions: docs/internals/brokers.md.
      images:
        patterns: ["*"]
        update-types: [patch]

  - package-ecosystem: docker-compose
    directory: /
    schedule:
      interval: monthly
    groups:
      observability:
        patterns: ["*"]
