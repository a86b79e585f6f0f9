# The name of a build: sourced by the launcher of the checkout and by packaging/package, at the top of the checkout.

# VERSION~TIME.COMMIT sorts before VERSION itself, and builds of later commits behind those of earlier ones. A build of
# what is not committed has the time of the build.
name_version() {
  local commit
  release=$(sed -n 's/^  <version>\(.*\)<\/version>$/\1/p' pom.xml)
  time=$(date +%s)
  if ! commit=$(git rev-parse --short=8 HEAD 2>/dev/null); then
    commit=local
  elif [ -n "$(git status --porcelain 2>/dev/null)" ]; then
    commit=$commit.changed
  else
    time=$(git log -1 --format=%ct)
  fi
  case $release in
    *-SNAPSHOT) version=${release%-SNAPSHOT}~$(date -u -d "@$time" +%Y%m%d%H%M%S).$commit ;;
    *) version=$release ;;
  esac
  name=barnabas-${version/\~/-}
}
