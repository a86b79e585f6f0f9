# Starts the JVM. Sourced by the launchers of the checkout (barnabas) and of the packages (packaging/files/barnabas),
# which set `java` (the executable), `lib` (the folder of the jars) and `command` (the launcher's name in help texts).

# Java reads arguments, variables and file names in the encoding of the locale; cron and containers often have none.
# If the locale is not UTF-8, bash counts two characters here.
letter=ü
[ ${#letter} -eq 1 ] || case $OSTYPE in darwin*) export LC_ALL=en_US.UTF-8 ;; *) export LC_ALL=C.UTF-8 ;; esac
# Java reports a full disk only by the C library's message, which must not be translated.
case $OSTYPE/${LANGUAGE:-}${LC_ALL:-${LC_MESSAGES:-${LANG:-}}} in
  */ | */C | */C.* | */POSIX | */en*) ;;
  linux*) export LC_ALL=C.UTF-8 LANGUAGE= ;;
esac

# Those that JavaCommands gives a child process too. A JVM rejects a start-up cache that was made with other modules open.
child_flags=(-XX:-UsePerfData -Xlog:disable -Xlog:all=error:stderr
  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
base_flags=("${child_flags[@]}" --add-opens=java.base/sun.nio.ch=ALL-UNNAMED)
common_flags=(-XX:+UseSerialGC "${base_flags[@]}")
# The optimizing compiler inlines less than usual, which saves more than half of its work. Otherwise it takes half of the CPU
# in a broker's first minute, and while clients wait for a fail-over of 10,000 partitions.
# AES-GCM must not wait: only that compiler uses the processor's instructions for it, which are fifty times as fast.
# The excluded method only links lambdas, and compiling it takes 8 MB.
compiler_flags=(-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000
  -XX:CompileCommand=quiet '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.01'
  -XX:CompileCommand=exclude,jdk.internal.classfile.impl.StackMapGenerator::processBlock)
# Selects the JNI classes of zstd-jni. Those for Java 22 and later would block a loop for 0.4 s at the first zstd batch.
zstd_flag=-Djdk.util.jar.version=21
# Compact headers save a seventh of the heap that many partitions take.
# Without trimming, the C library keeps the memory that the JIT compiler has freed.
broker_flags=("${base_flags[@]}" "${compiler_flags[@]}" "$zstd_flag" -Xms48m -XX:+UseCompactObjectHeaders
  -XX:+ExitOnOutOfMemoryError -XX:TrimNativeHeapInterval=60000 -Djdk.nio.maxCachedBufferSize=262144)
# A fail-over runs code once for each partition that has hardly run before. So a node of a cluster compiles the methods
# that the start-up cache lists as soon as their class is used, and profiles and optimizes only those that stay hot (ADR 22).
cluster_flags=(-XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=1 -XX:Tier2ProfileDelayFactor=100
  -XX:Tier4InvocationThreshold=20000 -XX:Tier4MinInvocationThreshold=2400 -XX:Tier4CompileThreshold=60000
  -XX:Tier4BackEdgeThreshold=160000 '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.0025')
# Other processes ignore that list: compiling it takes a quarter of a start's CPU time.
quick_start_flags=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining)
# A start-up cache that is made with these serves both collectors, and any heap below 32 GiB.
training_flags=("${broker_flags[@]}" -XX:+UseSerialGC -Xmx128m -XX:MaxNewSize=20m)
# By its own defaults, G1 grows the heap to five times its use to save a little CPU time, and lets garbage fill it. It returns
# memory after a marking cycle, which an idle broker would never start. The young generation has a fixed size, so a larger
# heap saves no time, and grows in small steps. With less free heap, marking cycles would follow each other without a pause.
# Objects that outlive a request live long, so they are not copied again and again. When direct memory is short, the JDK
# calls System.gc(): that must not stop all threads.
g1_flags=(-XX:+UseG1GC -XX:MaxGCPauseMillis=10 -XX:GCTimeRatio=1 -XX:MinHeapFreeRatio=35 -XX:MaxHeapFreeRatio=50
  -XX:G1PeriodicGCInterval=120000 -XX:MaxTenuringThreshold=1 -XX:+ExplicitGCInvokesConcurrent
  -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=1)

# Sets `memory_mib` to the machine's memory, or to the lowest limit of this process's cgroup (v1 or v2) and its
# ancestors. Uses only builtins: each process that is spawned adds a millisecond or two to every start.
#   find_memory [FOLDER_WITH_PROC_AND_SYS]
find_memory() {
  local root=${1:-} name number controllers group top file
  # As barnabas.host.os.MemoryLimit assumes where there is no /proc.
  memory_mib=8192
  if [ -r "$root/proc/meminfo" ] && read -r name number _ <"$root/proc/meminfo" && [ "$name" = MemTotal: ]; then
    memory_mib=$((number >> 10))
  fi
  [ -r "$root/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) top=$root/sys/fs/cgroup ;;
      *,memory,*) top=$root/sys/fs/cgroup/$controllers ;;
      *) continue ;;
    esac
    # A container may have its own group mounted at the top, and none of the folders below.
    group=${group%/}/
    while [[ $group = */* ]]; do
      group=${group%/*}
      for file in "$top$group"/memory.{max,high,limit_in_bytes}; do
        # Without a limit it is the word max or, in version 1, some number near 2^63.
        if [ -r "$file" ] && read -r number <"$file" && [[ $number && $number != *[!0-9]* ]] &&
          ((${#number} < 19 && number >> 20 < memory_mib)); then
          memory_mib=$((number >> 20))
        fi
      done
    done
  done <"$root/proc/self/cgroup"
}

# Sets `cores` to the number of CPUs that this process may run on, or to 1 if the system does not tell.
#   find_cores [FOLDER_WITH_PROC]
find_cores() {
  local status='' range pattern='Cpus_allowed_list:[[:space:]]*([0-9,-]+)'
  cores=1
  [ ! -r "${1:-}/proc/self/status" ] || read -rd '' status <"${1:-}/proc/self/status" || true
  [[ $status =~ $pattern ]] || return 0
  cores=0
  for range in ${BASH_REMATCH[1]//,/ }; do cores=$((cores + ${range#*-} - ${range%-*} + 1)); done
}

# Appends a broker's heap, direct memory and collector to `flags`, for `memory_mib`, `cores` and
# the user's options. ADR 22 has the reasons. A small young generation leaves the heap to the partitions, and keeps the
# resident memory low.
#   add_sizes OPTIONS
add_sizes() {
  local all="$1 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  local heap=$((memory_mib / 8)) direct=$((memory_mib < 800 ? memory_mib - 288 : memory_mib < 16384 ? 512 : memory_mib / 32))
  heap=$((heap < 128 ? 128 : heap > 8192 ? 8192 : heap))
  direct=$((direct < 224 ? 224 : direct > 2048 ? 2048 : direct))
  # The loops divide the direct memory among them, and each needs room for several large requests.
  local for_loops=$((cores * 64))
  if [[ $all =~ .*ActiveProcessorCount=([0-9]+) ]]; then for_loops=$((10#${BASH_REMATCH[1]} * 64)); fi
  for_loops=$((for_loops < memory_mib / 8 ? for_loops : memory_mib / 8))
  direct=$((direct < for_loops ? for_loops : direct))
  flags+=("-Xmx${heap}m" "-XX:MaxNewSize=$((heap < 2560 ? 20 : heap / 128))m")
  [[ $all = *MaxDirectMemorySize* ]] || flags+=("-XX:MaxDirectMemorySize=${direct}m" "-Dbarnabas.direct.mib=$direct")
  if [[ $all = *-X* && $all =~ .*(-Xmx|MaxHeapSize=)([0-9]+)([kKmMgGtT]?) ]]; then
    heap=$((10#${BASH_REMATCH[2]}))
    case ${BASH_REMATCH[3]} in
      '') heap=$((heap >> 20)) ;;
      [kK]) heap=$((heap >> 10)) ;;
      [gGtT]) heap=$((heap << 10)) ;;
    esac
  fi
  if [[ $all = *-XX:+Use* && $all =~ -XX:\+Use(Serial|G1|Parallel|Z|Shenandoah)GC ]]; then
    return 0
  elif [[ $heap -ge 256 && $all != *-XX:-UseG1GC* ]]; then
    flags+=("${g1_flags[@]}")
  else
    flags+=(-XX:+UseSerialGC)
    # With a full old generation, each collection is a full one.
    if [[ $all = *-Xmx* && ! $all =~ -Xmn|New(Size|Ratio) ]]; then flags+=(-XX:NewRatio=5); fi
  fi
}

# Appends the compiler, heap and collector of a standby's copier to `flags`. Any collector fills the whole heap with
# garbage in the end, and this heap keeps the process below 512 MiB. G1 takes much less while the copier keeps up.
# With a smaller -Xms, G1 would return the memory of each round's buffers, and page faults would cost a third of the CPU.
# There is no ExitOnOutOfMemoryError, whose exit code 3 would mean that another copier has taken over.
#   add_copier_flags OPTIONS
add_copier_flags() {
  local all="$1 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  flags+=("${compiler_flags[@]}" -XX:TrimNativeHeapInterval=60000 -Xmx300m)
  [[ $all =~ -XX:(\+Use(Serial|G1|Parallel|Z|Shenandoah)|-UseG1)GC ]] ||
    flags+=(-XX:-UseSerialGC "${g1_flags[@]}" -Xms160m -XX:MaxNewSize=32m)
}

# Whether the arguments of `start`, a file among them or the environment name several controllers. This only chooses
# compiler flags, so it need not parse the settings exactly.
names_controllers() {
  local word content text='' pattern=$'(^|\n)[^#!\n]*controller\\.quorum[^\n]*,|--nodes'
  for word in "$@"; do
    text+=$word$'\n'
    if [ -f "$word" ] && [ -r "$word" ]; then
      read -rd '' content <"$word" || true
      text+=$content$'\n'
    fi
  done
  for word in ${!KAFKA_CONTROLLER_QUORUM_*} ${!BARNABAS_CONTROLLER_QUORUM_*}; do text+=controller.quorum=${!word}$'\n'; done
  [[ $text =~ $pattern ]]
}

# Sorts the jars by byte order in any locale: the start-up cache is valid for one order only.
class_path() {
  local LC_ALL=C jar path=
  for jar in "${1:-$lib}"/*.jar; do path=$path${path:+:}$jar; done
  printf '%s' "$path"
}

cache_seconds=${BARNABAS_CACHE_SECONDS:-180}

# Runs a command that writes a start-up cache. If it fails or exceeds the time limit, prints the cause and leaves no cache.
#   record_cache FILE LOG COMMAND...
record_cache() {
  local file=$1 log=$2 limit=() status=0 begun=$SECONDS
  shift 2
  ! command -v timeout >/dev/null || limit=(timeout -k 10 "$cache_seconds")
  ${limit[@]+"${limit[@]}"} "$@" >>"$log" 2>&1 </dev/null || status=$?
  [ "$status" -ne 0 ] || [ ! -s "$file" ] || return 0
  rm -f "$file"*
  if [ $((SECONDS - begun)) -ge "$cache_seconds" ]; then
    report_missing_cache "${file##*/}" "not done in $cache_seconds s (BARNABAS_CACHE_SECONDS sets the limit)" "$log"
  else
    report_missing_cache "${file##*/}" "the JVM ended with exit code $status" "$log"
  fi
  return 1
}

report_missing_cache() {
  printf 'barnabas:   going on without the start-up cache %s: %s; see %s. Starts will take longer.\n' "$@" >&2
}

# Creates the broker's start-up cache: classes parsed and linked at build time, and the list of the methods that were
# compiled. Profiling is off, so that a broker optimizes for its own load and not for the training run's. No method
# leaves the compiler's queue for having waited too long, since it would be missing from the list.
make_cache() {
  local scratch status=0
  scratch=$(mktemp -d)
  : >"$1"
  record_cache "$lib/broker.aot" "$1" "$java" -XX:AOTCacheOutput="$lib/broker.aot" "${training_flags[@]}" \
    -XX:TieredStopAtLevel=2 -XX:TieredCompileTaskTimeout=60000 \
    -Dbarnabas.launcher="$0" -Dbarnabas.connect="$lib/connect" -Dbarnabas.sql="$lib/sql" -Dbarnabas.tables="$lib/tables" \
    -cp "$(class_path)" barnabas.tools.TrainingRun "$scratch/data" || status=$?
  rm -rf "$scratch"
  return "$status"
}

# The same for the SQL server and for Flink, whose training runs share a temporary broker.
make_sql_caches() (
  local scratch address='' begun=$SECONDS status=0 broker server flink cache=()
  scratch=$(mktemp -d)
  # shellcheck disable=SC2046
  trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$scratch"' EXIT
  local own=(-Djava.library.path="$lib/native" -Djava.io.tmpdir="$scratch")
  mkdir "$scratch/flink"
  : >"$1"
  [ ! -e "$lib/broker.aot" ] || cache=(-XX:AOTCache="$lib/broker.aot" "${quick_start_flags[@]}")
  # Without variables, which may hold the settings of another broker.
  env -i LC_ALL=C.UTF-8 "$java" "${training_flags[@]}" ${cache[@]+"${cache[@]}"} -XX:TieredStopAtLevel=1 -cp "$(class_path)" \
    barnabas.host.Main --override listeners=PLAINTEXT://127.0.0.1:0 --override log.dirs="$scratch/data" >>"$1" 2>&1 </dev/null &
  broker=$!
  until [ -n "$address" ]; do
    if ! kill -0 "$broker" 2>/dev/null; then
      report_missing_cache 'of SQL' 'the broker for it did not start' "$1"
      exit 1
    elif [ $((SECONDS - begun)) -ge "$cache_seconds" ]; then
      report_missing_cache 'of SQL' "the broker for it was not up in $cache_seconds s (BARNABAS_CACHE_SECONDS sets the limit)" "$1"
      { kill -KILL "$broker" && wait "$broker"; } 2>/dev/null || true
      exit 1
    fi
    sleep 0.1
    address=$(sed -n 's|^ *listens at *PLAINTEXT://||p' "$1")
  done
  record_cache "$lib/sql/server/server.aot" "$1" \
    "$java" -XX:AOTCacheOutput="$lib/sql/server/server.aot" "${child_flags[@]}" -XX:+UseSerialGC -Xmx512m "${own[@]}" \
    -cp "$(class_path "$lib/sql/server")" barnabas.sql.server.TrainingRun "$address" "$scratch/tables" &
  server=$!
  record_cache "$lib/sql/flink/flink.aot" "$1" \
    "$java" "@$lib/sql/flink/jvm.options" -XX:AOTCacheOutput="$lib/sql/flink/flink.aot" "${own[@]}" \
    -cp "$(class_path "$lib/sql/flink")" barnabas.sql.flink.TrainingRun "$scratch/flink" "$address" &
  flink=$!
  wait "$server" || status=1
  wait "$flink" || status=1
  exit "$status"
)

# The caches are optional, and each that is missing has been reported.
#   make_caches LOG_OF_THE_BROKER LOG_OF_SQL
make_caches() {
  make_cache "$1" || true
  make_sql_caches "$2" || true
}

# The commands that the checkout and the packages have in common.
usage() {
  cat <<USAGE
Barnabas: an event streaming platform that speaks the Apache Kafka protocol.

  $command start [--check] [--port PORT] [server.properties] [--override key=value]...
                                    run a broker, by default on 127.0.0.1:9092, or check its settings
$(usage_of demo 'run a temporary broker with sample traffic, to look at the console')
$(usage_of 'start --nodes 3' 'run a cluster on this machine, for trying out')
  $command topics|produce|consume|groups|queues|transactions|configs|quotas|cluster ...
                                    work with a broker (each has --help with examples)
USAGE
  usage_of 'schemas ...' 'register, check and copy Avro, Protobuf and JSON schemas'
  usage_of 'connect ...' 'move data between topics and databases, with Kafka Connect'
  usage_of 'sql ...' 'query and transform topics with SQL'
  usage_of 'tables ...' 'write topics to Iceberg tables'
  usage_of 'import --from HOST:PORT' 'copy a running Kafka, with the same offsets'
  usage_of 'backup|restore ...' 'copy the cluster to a folder or a bucket, and back'
  usage_of 'standby ...' 'keep a second cluster equal in another region, and promote it'
  usage_of doctor 'check limits, disks, clocks and settings, and write a support bundle'
  usage_of bench 'measure the rate and the latency of a cluster'
  usage_of 'profiles ...' 'save the address and the credentials of a cluster under a name'
  usage_of secure 'run a broker with TLS, authentication and ACLs'
  usage_of 'users|acls ...' 'manage users and their permissions'
  usage_of 'log ...' 'read and check the files of a stopped broker'
  usage_of completion 'print the completion script for bash and zsh'
  usage_of 'help COMMAND' 'show the options and examples of a command'
  usage_of version 'print the version'
}

usage_of() { printf '  %-33s %s\n' "$command $1" "$2"; }

# These add a module to the JVM, which then rejects the start-up cache.
agent_options='-javaagent:|-Dcom\.sun\.management'

# Appends the user's JVM options to `flags`, and removes the defaults that conflict with them: the JVM refuses
# two collectors, or an initial heap above the maximum. Environment files leave quotes and carriage returns in values.
# If `agents` is false, it leaves out Prometheus' agent and JMX options: the running broker has their ports.
add_options() {
  local value words given=() flag kept=() with_port='jmx|management|[=:][0-9]+:'
  for value; do
    value=${value//[$'\r\n']/ }
    if [[ $value =~ ^\ *[\"\'](.*)[\"\']\ *$ ]]; then value=${BASH_REMATCH[1]}; fi
    [ -n "$value" ] || continue
    read -ra words <<<"$value"
    for flag in ${words[@]+"${words[@]}"}; do
      [[ ${agents:-} = false && $flag =~ $agent_options && $flag =~ $with_port ]] || given+=("$flag")
    done
  done
  local all="${given[*]:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} "
  local collector='-XX:\+Use(G1|Parallel|Z|Shenandoah)GC' heap='-Xm[sx]|-XX:(Max|Initial)(RAM|HeapSize)'
  local small_or_begun='(-Xmx|MaxHeapSize=)[1-4]?([0-9][mM]|[0-9]{4}[kK]|[0-9]{7} )|-Xms|-XX:Initial(RAM|HeapSize)'
  local fitting=
  if [[ $all =~ -Xms([0-9]+)[mM] ]] && [ "${BASH_REMATCH[1]}" -le 128 ]; then fitting=${BASH_REMATCH[0]}; fi
  for flag in "${flags[@]}"; do
    case $flag in
      -XX:+UseSerialGC) [[ $all =~ $collector ]] && continue ;;
      -XX:AOT*) [[ $all =~ -XX:\+Use(Parallel|Z|Shenandoah)GC || $all =~ $agent_options ]] && continue ;;
      -Xmx*) [[ ${all/"$fitting"/} =~ $heap ]] && continue ;;
      -XX:MaxNewSize=*) [[ $all =~ $collector|$heap|-Xmn|New(Size|Ratio) ]] && continue ;;
      -XX:M??HeapFreeRatio=*) [[ $all = *HeapFreeRatio* ]] && continue ;;
      -XX:MaxTenuringThreshold=*) [[ $all = *TenuringThreshold* ]] && continue ;;
      -Xms*) [[ $all =~ $small_or_begun ]] && continue ;;
    esac
    kept+=("$flag")
  done
  flags=("${kept[@]}" ${given[@]+"${given[@]}"})
}

# Kafka's users set the JDK's security properties in KAFKA_OPTS; ignoring them would accept revoked certificates.
# The broker reads the JMX options there itself; the rest is meant for Kafka. Passwords stay off the command line:
# barnabas.process.PasswordOptions reads them.
add_security_options() {
  local word words=()
  [ -n "${KAFKA_OPTS:-}" ] || return 0
  read -ra words <<<"${KAFKA_OPTS//[$'\r\n']/ }"
  for word in ${words[@]+"${words[@]}"}; do
    word=${word//[\"\']/}
    case ${word%%=*} in
      *Password) ;;
      -Djava.security.auth.login.config | -Djava.security.krb5.* | -Djava.security.properties | -Dsun.security.* | \
        -Dcom.sun.security.* | -Dcom.sun.net.ssl.* | -Djavax.net.ssl.* | -Djdk.tls.* | \
        -Dhttp.proxy* | -Dhttps.proxy* | -Dhttp.nonProxyHosts) flags+=("$word") ;;
    esac
  done
}

# Packages have the codecs' native libraries as files, since /tmp may be mounted noexec.
add_native_libraries() {
  [ ! -d "$lib/native" ] || flags+=(-Djava.library.path="$lib/native" -Dorg.xerial.snappy.lib.path="$lib/native"
    -DZstdNativePath="$lib/native/libzstd-jni.so")
}

# Replaces this process with the JVM that runs the command.
launch() {
  [ "$*" != 'help demo' ] || set -- demo --help
  local flags=(-Dbarnabas.command="$command") screens='' stream release launcher=$0 memory_mib cores agents=false
  [ -r "$lib/release" ] && read -r release <"$lib/release" && flags+=(-Dbarnabas.release="$release")
  # The cache is valid only with the object headers that it was made with.
  [ -e "$lib/broker.aot" ] && flags+=(-XX:AOTCache="$lib/broker.aot" -XX:AOTMode=auto -XX:+UseCompactObjectHeaders)
  add_native_libraries
  # Which of standard input, output and error are terminals: Java cannot test them separately.
  for stream in 0 1 2; do [ -t $stream ] && screens+=$stream; done
  flags+=(-Dbarnabas.screens="$screens" -Dbarnabas.lib="$lib")
  add_security_options
  # By default, the JDK sends no password to a proxy for HTTPS.
  [[ ${HTTPS_PROXY:-}${https_proxy:-}${HTTP_PROXY:-}${http_proxy:-} != *@* ]] || flags+=(-Djdk.http.auth.tunneling.disabledSchemes=)
  if [[ $1 =~ ^(start|demo)$ ]]; then
    local main=barnabas.host.Main
    [ "$1" = start ] || main=barnabas.console.demo.Demo
    shift
    # A node restarts itself by this path. Its symbolic links stay unresolved: an upgrade may point one elsewhere.
    [[ $launcher = /* ]] || launcher=$PWD/${launcher#./}
    flags+=("${broker_flags[@]}" -Dbarnabas.launcher="$launcher" -Dbarnabas.connect="$lib/connect"
      -Dbarnabas.sql="$lib/sql" -Dbarnabas.tables="$lib/tables")
    case " $* " in *' --check '* | *' --dry-run '* | *' --help '* | *' -h '*) ;; *) agents=true ;; esac
    if [[ -n ${JMX_PORT:-}${KAFKA_JMX_PORT:-}${KAFKA_JMX_OPTS:-}${BARNABAS_JMX:-} ||
      ${KAFKA_OPTS:-}${EXTRA_ARGS:-}${BARNABAS_OPTS:-}${JAVA_TOOL_OPTIONS:-}${JDK_JAVA_OPTIONS:-} =~ $agent_options ]]; then
      flags+=(-Dbarnabas.jmx=true)
    fi
    # The JDK would keep only five idle connections to S3.
    flags+=(-Dhttp.maxConnections=64)
    if names_controllers "$@"; then flags+=("${cluster_flags[@]}"); else flags+=("${quick_start_flags[@]}"); fi
    # glibc would keep freed direct buffers in its arenas, where no limit of the JVM counts them.
    export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-4} MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-65536}
    find_memory
    find_cores
    # Kafka's users set the heap by the first of these variables.
    add_sizes "${KAFKA_HEAP_OPTS:-} ${BARNABAS_OPTS:-}"
    add_options "${KAFKA_HEAP_OPTS:-}" "${BARNABAS_OPTS:-}"
    exec "$java" "${flags[@]}" -cp "$(class_path)" "$main" "$@"
  fi
  flags+=("${common_flags[@]}" "${quick_start_flags[@]}" "$zstd_flag")
  # Tools are quicker without the optimizing compiler, unless they may move records over TLS, or hash them.
  if [[ $1 =~ ^(import|backup|restore|bench)$ || "$1 ${2:-}" = 'topics copy' ]]; then
    flags+=("${compiler_flags[@]}")
    # These hold several large batches, and may run alone in a small container.
    if [[ ${BARNABAS_OPTS:-} != *-Xm[xn]* && ${BARNABAS_OPTS:-} != *MaxRAM* ]]; then
      find_memory
      flags+=(-XX:MaxRAMPercentage=60 "-Xmn$((memory_mib >= 1024 ? 128 : memory_mib / 8))m")
    fi
  elif [[ "$1 ${2:-}" =~ ^standby\ (follow|switch|rejoin)$ ]]; then
    add_copier_flags "${BARNABAS_OPTS:-}"
  elif [[ $1 =~ ^(produce|consume)$ && ($* = *[-.]config* || $* = *--profile* || -n ${BARNABAS_COMMAND_CONFIG:-}${BARNABAS_PROFILE:-}) ]]; then
    flags+=("${compiler_flags[@]}")
  else
    flags+=(-XX:TieredStopAtLevel=1)
  fi
  add_options "${BARNABAS_OPTS:-}"
  if [ "$1" = secure ]; then
    # The tool writes to descriptor 3 the settings with which to start a broker, if any.
    local settings
    flags+=(-Dbarnabas.start.file=/dev/fd/3)
    { settings=$("$java" "${flags[@]}" -cp "$(class_path)" barnabas.tools.Main "$@" 3>&1 >&4); } 4>&1 || exit
    [ -n "$settings" ] || exit 0
    launch start "$settings"
  fi
  exec "$java" "${flags[@]}" -cp "$(class_path)" barnabas.tools.Main "$@"
}
