# The name of a build: sourced by the launcher of the checkout and by packaging/package, at the top of the checkout.

# A build is VERSION+TIME.COMMIT, so later commits sort after earlier ones, and a commit has the same name in every
# clone. A build of VERSION-SNAPSHOT is VERSION~TIME.COMMIT, which sorts before those. A build with uncommitted changes
# has the time of the build.
name_version() {
  local commit build
  release=$(sed -n 's/^  <version>\(.*\)<\/version>$/\1/p' pom.xml)
  read -r time build <<<"$(date -u '+%s %Y%m%d%H%M%S')"
  if ! commit=$(git rev-parse --short=8 HEAD 2>/dev/null); then
    commit=local
  elif [ -n "$(git status --porcelain 2>/dev/null)" ]; then
    commit=$commit.changed
  else
    time=$(git log -1 --format=%ct)
    build=$(TZ=UTC git log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S)
  fi
  build=$build.$commit
  case $release in
    *-SNAPSHOT) version=${release%-SNAPSHOT}~$build ;;
    *) version=$release+$build ;;
  esac
  name=barnabas-${version/[~+]/-}
}
