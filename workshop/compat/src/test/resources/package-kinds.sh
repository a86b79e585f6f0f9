#!/usr/bin/env bash
# Runs packaging/package with stand-ins for its slow steps, and prints the packages after each call.
# PackagingTest runs it in an empty folder.
#   package-kinds.sh CHECKOUT
set -euo pipefail
mkdir packaging
cat >packaging/version.sh <<'VERSION'
name_version() { version=$VERSION name=barnabas-$VERSION; }
VERSION
cat >steps <<'STEPS'
lay_out() { mkdir -p "$tree"; }
add_kafka_tools() { :; }
make_archive() { touch "$out/$name-linux-any.tar.gz"; }
make_deb() { touch "$out/barnabas_${version}_any.deb"; }
make_image() { touch "$out/$name-image-any.tar"; }
STEPS
sed '/^name_version$/r steps' "$1/packaging/package" >packaging/package

package() {
  local status=0
  VERSION=$1 bash packaging/package "${@:2}" >/dev/null 2>&1 || status=$?
  echo "${*:2}: $status$(find target/package -mindepth 1 -printf ' %P\n' | LC_ALL=C sort | tr -d '\n')"
}
package 1 archive deb
package 2 deb
package 2 tree
package 2 image
package 3 archive typo
package 3 deb broker
