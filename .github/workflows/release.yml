# Publishes the release of a tag. CONTRIBUTING.md lists the secrets and variables; packaging/publish does the work.
name: Release

on:
  push:
    tags: ["v*"]
  # On a branch, this builds everything and uploads nothing.
  workflow_dispatch:

permissions:
  contents: read

concurrency: release

env:
  RELEASE_TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
  PROJECT_URL: ${{ github.server_url }}/${{ github.repository }}
  IMAGE_PREFIX: ${{ vars.IMAGE_PREFIX }}
  DEBFULLNAME: The Barnabas authors
  DEBEMAIL: ${{ vars.MAINTAINER_EMAIL }}
  BARNABAS_CACHE_SECONDS: 900

jobs:
  # Each architecture builds its own, since only it can make the start-up caches.
  packages:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: &debian
      image: buildpack-deps:bookworm
      options: --privileged --init
    timeout-minutes: 60
    steps:
      - &checkout
        uses: actions/checkout@v5
        with:
          persist-credentials: false
      - &trust
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - &java
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - &maven
        uses: ./.github/actions/setup-maven
      - &micromamba
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: packaging/publish packages
      - uses: actions/upload-artifact@v4
        with:
          name: publish-${{ matrix.runner }}
          path: target/publish
          if-no-files-found: error
          overwrite: true

  common:
    runs-on: ubuntu-24.04
    container: *debian
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    outputs:
      # Pages refuses two artifacts of one name, which a second attempt would give.
      site: site-${{ github.run_attempt }}
    steps:
      - name: Check the settings that only the last jobs need
        if: ${{ !vars.MAVEN_API_URL || env.HAS_TOKEN != 'true' }}
        env:
          HAS_TOKEN: ${{ secrets.MAVEN_USER != '' && secrets.MAVEN_PASSWORD != '' }}
        run: echo "Set MAVEN_API_URL, MAVEN_USER and MAVEN_PASSWORD; see CONTRIBUTING.md." && exit 1
      - *checkout
      - *trust
      - *java
      - *maven
      - *micromamba
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - id: pages
        uses: actions/configure-pages@v5
      - run: packaging/publish common
        env:
          DOCS_BASE: ${{ steps.pages.outputs.base_path }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
      - uses: actions/upload-artifact@v4
        with:
          name: publish-common
          path: target/publish
          if-no-files-found: error
          overwrite: true
      - uses: actions/upload-pages-artifact@v4
        with:
          name: site-${{ github.run_attempt }}
          path: target/site
          retention-days: 30

  upload:
    if: github.ref_type == 'tag'
    needs: [packages, common]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      packages: write
    steps:
      - *checkout
      - *micromamba
      - &download
        uses: actions/download-artifact@v5
        with:
          pattern: publish-*
          path: target/publish
          merge-multiple: true
      - run: packaging/publish checksums
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
      - run: packaging/publish images
        env: &registry
          REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
      - name: Attach the files to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release view "$RELEASE_TAG" >/dev/null ||
            gh release create "$RELEASE_TAG" --verify-tag --draft --notes-file target/publish/notes.md
          gh release upload "$RELEASE_TAG" --clobber target/publish/files/*
          gh release edit "$RELEASE_TAG" --draft=false

  # Maven Central never replaces a version, so this comes after the uploads that can be repeated.
  maven:
    needs: upload
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - *checkout
      - uses: actions/download-artifact@v5
        with:
          name: publish-common
          path: target/publish
      - run: packaging/publish maven
        env:
          MAVEN_API_URL: ${{ vars.MAVEN_API_URL }}
          MAVEN_USER: ${{ secrets.MAVEN_USER }}
          MAVEN_PASSWORD: ${{ secrets.MAVEN_PASSWORD }}

  site:
    needs: [common, upload]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v4
        with:
          artifact_name: ${{ needs.common.outputs.site }}

  # Users of the tag latest get a release only when all of it is published.
  latest:
    needs: [maven, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - *checkout
      - *micromamba
      - *download
      - run: packaging/publish latest
        env: *registry
