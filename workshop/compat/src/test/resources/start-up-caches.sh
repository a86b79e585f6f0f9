#!/usr/bin/env bash
# Makes the start-up caches with a stand-in for the JVM that hangs or fails as each case says, and prints the messages
# and the caches that are left. PackagingTest runs it.
#   start-up-caches.sh CHECKOUT EMPTY_FOLDER
set -euo pipefail
checkout=$(readlink -f "$1")
cd "$2"
java=$PWD/java lib=lib BARNABAS_CACHE_SECONDS=2
cat >java <<'JAVA'
#!/usr/bin/env bash
read -r fault main <fault
for word; do [[ $word != -XX:AOTCacheOutput=* ]] || echo cache >"${word#*=}"; done
if [[ $* = *$main* ]]; then
  [ "$fault" = hangs ] && exec sleep 60
  exit 3
fi
if [[ $* = *host.Main* ]]; then
  echo '  listens at  PLAINTEXT://127.0.0.1:1'
  exec sleep 60
fi
JAVA
chmod +x java
. "$checkout/packaging/launch.sh"

for fault in 'fails nothing' 'hangs flink.TrainingRun' 'fails tools.TrainingRun' 'fails host.Main'; do
  rm -rf lib
  mkdir -p lib/sql/{server,flink}
  echo "$fault" >fault
  make_caches broker.log sql.log 2>&1
  echo "$fault:" $(find lib -name '*.aot' -printf '%f\n' | sort)
done
