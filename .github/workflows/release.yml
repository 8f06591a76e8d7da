name: release

# Builds packages, archives and images of a tag such as v1.2.3, and attaches them to its release.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always

jobs:
  build:
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    name: ${{ matrix.arch }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: The tag is the version in Cargo.toml
        run: test "$GITHUB_REF_NAME" = "v$(scripts/packages.sh --version)"
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: >-
          sudo apt-get update &&
          sudo apt-get install -y debian-archive-keyring debootstrap python3-venv rpm systemd-container
      - run: make packages
      - name: Get the packages of the latest release, if there is one
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tag=$(gh release list --exclude-drafts --exclude-pre-releases --json tagName \
            --jq 'map(.tagName | select(. != env.GITHUB_REF_NAME))[0] // empty')
          [ -n "$tag" ] || exit 0
          gh release download "$tag" --pattern '*_${{ matrix.arch }}.deb' --dir "$RUNNER_TEMP/previous"
          echo "PREVIOUS_PACKAGES=$RUNNER_TEMP/previous" >>"$GITHUB_ENV"
      - name: The packages work on booted Debian machines
        run: |
          sudo --preserve-env=PREVIOUS_PACKAGES scripts/test-packages.sh rabbitmq
          sudo --preserve-env=PREVIOUS_PACKAGES DEBIAN_RELEASE=trixie scripts/test-packages.sh rabbitmq
          sudo --preserve-env=PREVIOUS_PACKAGES scripts/test-packages.sh nats
      - name: Images
        run: |
          images=()
          for target in tracker analyzer observer web broker nats cli; do
            image=resources-$target
            [ $target != cli ] || image=resources
            docker build --target $target --tag $image --tag "$image:${GITHUB_REF_NAME#v}" .
            images+=("$image" "$image:${GITHUB_REF_NAME#v}")
          done
          docker save "${images[@]}" |
            gzip >"target/packages/resources-images-${GITHUB_REF_NAME#v}-linux-${{ matrix.arch }}.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.arch }}
          path: target/packages
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          path: files
          merge-multiple: true
      - name: Attach all files to the release, with their checksums
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cd files
          rm SHA256SUMS
          sha256sum -- * >SHA256SUMS
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" --clobber -- *
