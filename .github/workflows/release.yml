name: release

# Builds packages, archives and images of a tag such as v1.2.3, and publishes them. A manual run does
# the same, but publishes nothing. CONTRIBUTING.md describes both, under "Make a release".
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always
  PUSHED_TARGETS: services broker nats all-in-one tracker

jobs:
  # Linux jobs depend only on this job, and never on an experimental one: `needs` would also wait for
  # a job that gets no runner, which `timeout-minutes` does not limit.
  prepare:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      actions: read
      contents: read
    outputs:
      version: ${{ steps.version.outputs.version }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: version
        name: Read the version, which a tag must match
        run: |
          version=$(scripts/packages.sh --version)
          echo "version=$version" | tee -a "$GITHUB_OUTPUT"
          [ "$GITHUB_EVENT_NAME" != push ] || [ "$GITHUB_REF_NAME" = "v$version" ]
      - name: Wait at most 20 minutes for the experimental trackers
        timeout-minutes: 20
        continue-on-error: true
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          filter='[.jobs[] | select(.name | startswith("tracker for")) | .status] | unique == ["completed"]'
          until [ "$(gh run view "$GITHUB_RUN_ID" --json jobs --jq "$filter")" = true ]; do sleep 20; done
      - uses: actions/download-artifact@v8
        with:
          pattern: "{macos,windows}"
          path: archives
          merge-multiple: true
      - name: Name the trackers that this release lacks
        run: |
          for system in macos windows; do
            compgen -G "archives/*-$system-*" || echo "::warning::This release has no tracker for $system."
          done
      # A copy, so that a tracker that arrives later is in none of the release's files rather than in some.
      - uses: actions/upload-artifact@v7
        with:
          name: experimental
          path: archives
          if-no-files-found: ignore
          overwrite: true

  build:
    needs: prepare
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04, packages: amd64 armv6 }
          - { arch: arm64, runner: ubuntu-24.04-arm, packages: arm64 }
    name: ${{ matrix.arch }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 150
    env:
      VERSION: ${{ needs.prepare.outputs.version }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - run: rustup target add {x86_64,aarch64}-unknown-linux-musl arm-unknown-linux-musleabihf
      - run: >-
          sudo apt-get update &&
          sudo apt-get install -y debian-archive-keyring debootstrap python3-venv qemu-user-static rpm systemd-container
      - uses: actions/download-artifact@v8
        with:
          # Unlike a name, a pattern may match nothing.
          pattern: experimental
          path: ${{ runner.temp }}/archives
          merge-multiple: true
      - run: scripts/unpack-trackers.sh "$RUNNER_TEMP/archives" target/trackers
      - run: make packages ARCH="${{ matrix.packages }}"
      - name: The tracker's archive has a tracker, an inspector and a checker that run
        run: |
          tar -xzf target/packages/resources-tracker-*-linux-${{ matrix.arch }}.tar.gz --strip-components=1 -C "$RUNNER_TEMP"
          scripts/check-tracker.sh linux "$RUNNER_TEMP/resources-tracker"
          "$RUNNER_TEMP/resources-inspector" --once
          "$RUNNER_TEMP/resources-checker" --version
      - name: Get the packages of the latest release, if there is one
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tag=$(gh release list --exclude-drafts --exclude-pre-releases --json tagName \
            --jq 'map(.tagName | select(. != "v" + env.VERSION))[0] // empty')
          [ -n "$tag" ] || exit 0
          gh release download "$tag" --pattern '*_${{ matrix.arch }}.deb' --dir "$RUNNER_TEMP/previous"
          echo "PREVIOUS_PACKAGES=$RUNNER_TEMP/previous" >>"$GITHUB_ENV"
      - name: The packages work on booted Debian machines
        run: |
          sudo --preserve-env=PREVIOUS_PACKAGES scripts/test-packages.sh rabbitmq
          sudo --preserve-env=PREVIOUS_PACKAGES DEBIAN_RELEASE=trixie scripts/test-packages.sh rabbitmq
          sudo --preserve-env=PREVIOUS_PACKAGES scripts/test-packages.sh nats
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.arch }}
          path: target/packages
          if-no-files-found: error

  images:
    needs: [prepare, build]
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    name: images for ${{ matrix.arch }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
    env:
      ARCH: ${{ matrix.arch }}
      VERSION: ${{ needs.prepare.outputs.version }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: "{amd64,arm64,experimental}"
          path: ${{ runner.temp }}/archives
          merge-multiple: true
      - run: scripts/unpack-trackers.sh "$RUNNER_TEMP/archives" deploy/trackers
      - name: Build
        run: |
          images=()
          for target in services tracker inspector checker analyzer observer web broker nats all-in-one cli; do
            image=resources-$target
            [ $target != cli ] || image=resources
            docker build --target $target --tag $image --tag "$image:$VERSION" \
              --tag "ghcr.io/${GITHUB_REPOSITORY,,}/$target:$VERSION" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
            images+=("$image" "$image:$VERSION")
          done
          docker save "${images[@]}" | gzip >"resources-images-$VERSION-linux-$ARCH.tar.gz"
      - name: The release's Compose file starts without a checkout
        run: |
          scripts/release-compose.py "ghcr.io/${GITHUB_REPOSITORY,,}" "$VERSION" "$RUNNER_TEMP/hub"
          cd "$RUNNER_TEMP/hub"
          docker compose up --detach --wait --wait-timeout 300
      - name: The hub in one container starts
        run: scripts/check-all-in-one.sh resources-all-in-one
      - name: Push under a tag for this architecture
        if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for target in $PUSHED_TARGETS; do
            image=ghcr.io/${GITHUB_REPOSITORY,,}/$target:$VERSION
            docker tag "$image" "$image-$ARCH"
            docker push "$image-$ARCH"
          done
      - uses: actions/upload-artifact@v7
        with:
          name: images-${{ matrix.arch }}
          path: resources-images-*.tar.gz
          if-no-files-found: error

  # This job and the two after it are experimental: a release is published without them.
  tracker:
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: macos, arch: arm64, runner: macos-15, suffix: "", rustflags: "" }
          # With its own C runtime, the program needs no Visual C++ Redistributable.
          - { system: windows, arch: amd64, runner: windows-2025, suffix: .exe, rustflags: -C target-feature=+crt-static }
    # `prepare` finds these jobs by their name.
    name: tracker for ${{ matrix.system }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    env:
      CARGO_PROFILE_RELEASE_LTO: fat
      RUSTFLAGS: ${{ matrix.rustflags }}
      SYSTEM: ${{ matrix.system }}
      PROGRAM: target/release/resources-tracker${{ matrix.suffix }}
    steps:
      - name: Scripts keep their line ends
        run: git config --global core.autocrlf false
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: rustup toolchain install 1.100 --profile minimal --no-self-update && rustup default 1.100
      - run: cargo build --release --locked -p resources-tracker
      - name: The tracker reads this machine
        run: scripts/check-tracker.sh "$SYSTEM" "$PROGRAM"
      - name: Archive
        run: |
          version=$("$PROGRAM" --version)
          name=resources-tracker-${version##* }-$SYSTEM-${{ matrix.arch }}
          mkdir "$name" archives
          cp "$PROGRAM" LICENSE* "$name"
          if [ "$SYSTEM" = windows ]; then
            7z a "archives/$name.zip" "$name"
          else
            COPYFILE_DISABLE=1 tar -czf "archives/$name.tar.gz" "$name"
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.system }}
          path: archives
          if-no-files-found: error

  installers:
    needs: build
    continue-on-error: true
    name: print the installers
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: amd64
          path: packages
      - run: sudo apt-get update && sudo apt-get install -y nats-server && sudo systemctl stop nats-server
      - name: The hub's package has the trackers for macOS and Windows
        run: |
          dpkg-deb --extract packages/resources_*_amd64.deb hub
          sudo cp -r hub/usr/lib/resources /usr/lib
          scripts/print-installers.sh hub/usr/bin/resources installers
      - uses: actions/upload-artifact@v7
        with:
          name: installers
          path: installers
          if-no-files-found: error

  install:
    needs: installers
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, windows-2025]
    name: install on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: installers
      - if: runner.os == 'macOS'
        run: sudo scripts/check-installer-macos.sh macos-arm64.sh
      - if: runner.os == 'Windows'
        # Windows PowerShell 5.1, which every Windows has.
        shell: powershell
        run: scripts/check-installer-windows.ps1 ./windows-amd64.ps1

  publish:
    needs: [prepare, images]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ needs.prepare.outputs.version }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: "{amd64,arm64,images-*,experimental}"
          path: files
          merge-multiple: true
      - name: Add the Compose files and the checksums
        run: |
          scripts/release-compose.py "ghcr.io/${GITHUB_REPOSITORY,,}" "$VERSION" files
          cd files
          rm SHA256SUMS
          # GitHub would rename the packages of a prerelease, and their checksums would not be found.
          for file in *~*; do
            [ ! -e "$file" ] || mv "$file" "${file//\~/.}"
          done
          sha256sum -- * >SHA256SUMS
          cat SHA256SUMS
      - name: Publish the images and the release
        if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tags=("$VERSION" latest) options=()
          [[ $VERSION != *-* ]] || tags=("$VERSION") options=(--prerelease)
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for target in $PUSHED_TARGETS; do
            image=ghcr.io/${GITHUB_REPOSITORY,,}/$target
            for tag in "${tags[@]}"; do
              docker buildx imagetools create --tag "$image:$tag" "$image:$VERSION"-{amd64,arm64}
            done
          done
          # gh uploads the files to a draft, which it then publishes, or deletes after an error. It comes
          # last, so that this job can be run again after any failure.
          gh release create "v$VERSION" --verify-tag --generate-notes "${options[@]}" files/*
