# When a tag such as v1.0.0 is pushed, builds the release with scripts/release, and publishes its files
# and the image. It runs no tests: ./check --full comes before the tag.
#
# This workflow has not been run. Only actionlint has checked it.
#
# Optional settings of the repository:
#   variable MAINTAINER       'NAME <EMAIL>', for the worker library's pom
#   secret GPG_PRIVATE_KEY    an armoured key that signs the library and the checksums
#   secret GPG_PASSPHRASE     its passphrase
# The library's bundle is uploaded to Maven Central by hand, because that cannot be undone.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: write
  packages: write

defaults:
  run:
    shell: bash

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"

      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3

      - uses: actions/setup-node@v5
        with:
          node-version: "26"

      - name: Name the image
        run: echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"

      - name: Build the files
        env:
          MAINTAINER: ${{ vars.MAINTAINER }}
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: |
          options=(--repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --image "$IMAGE")
          if [[ -n $MAINTAINER ]]; then
            options+=(--maintainer "$MAINTAINER")
          fi
          if [[ -n $GPG_PRIVATE_KEY ]]; then
            gpg --batch --import <<<"$GPG_PRIVATE_KEY"
            options+=(--sign "$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" && !seen++ { print $10 }')")
          fi
          unset GPG_PRIVATE_KEY
          scripts/release "${options[@]}" "$GITHUB_REF_NAME"

      - name: Build the image from the tarball
        run: |
          mkdir "$RUNNER_TEMP/rotamq"
          tar -xzf target/release/rotamq-*.tar.gz -C "$RUNNER_TEMP/rotamq" --strip-components=1
          docker build -f deploy/Dockerfile --build-context "rotamq=$RUNNER_TEMP/rotamq" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            -t "$IMAGE:${GITHUB_REF_NAME#v}" .
          docker run --rm "$IMAGE:${GITHUB_REF_NAME#v}" version

      - name: Publish the image and the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login "${IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$IMAGE:${GITHUB_REF_NAME#v}"
          gh release create "$GITHUB_REF_NAME" target/release/* --verify-tag --title "RotaMQ ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
