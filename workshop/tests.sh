# Selects and runs the JUnit tests, and reports where the time went. Sourced by ./check, in the repository's root.

# shellcheck disable=SC2207
modules=($(sed -n 's|.*<module>\(.*\)</module>.*|\1|p' pom.xml))
spotless=com.diffplug.spotless:spotless-maven-plugin
logs=$PWD/target/check
few_seeds=10
# Any other build of the product deletes this file.
built_all=tools/target/dist/.built-with-tests
# With these options, the compile phases only tell Maven where the modules' classes are.
compiled=(-Dmaven.main.skip -Dmaven.resources.skip -Dexec.skip)

# These modules' tests start the built broker, or use its jars.
needs_build='^workshop/(compat|chaos)$'
# These modules' tests only compute, like the simulator's: a slow machine cannot make them fail.
computes_only='^(core/.*|workshop/(generator|prelink|lint|sim/ports|rules|fuzz))$'
# The tests that only `./barnabas test --all` runs, and the exceptions among them.
slow_tests='^barnabas/(compat|chaos|lint|sim/mutant)/|^barnabas/sim/(Sim|[A-Za-z]*Scene)Test'
slow_tests+='|/(DamagedNode|[A-Za-z]*Safeguards|Differential|BackupModel|TableModel|IncrementalBackup|OlderRelease)Test'
slow_tests+='|/(Crash|Compaction|Storm|CoreStorm|HostileBytes|Amplification|[A-Za-z]*GroupSimulation)Test'
client_tests='^barnabas/compat/StockClientsTest'
first_seeds='barnabas/sim/SimTest.java#queuesKeepEveryPromiseOnSingleNodesAndInClusters'
# The tests of `broker` that exercise `replica`.
replication_tests='/(Replica[A-Za-z]*|Isr|LeaderEpoch|CutOffLeader|PlannedLeaderChange|Repair|Throttles|NearReads|Reassignment|Idempotence|CompactedDivergence)Test'

maven() { mvn -B -ntp -T2 "$@"; }

# Prints the folder of the module with this folder, artifact id or last folder name.
folder_of() {
  local module
  for module in "${modules[@]}"; do
    if [ "$module" -ef "$1" ] || grep -q "^  <artifactId>$1<" "$module/pom.xml"; then echo "$module"; return; fi
  done
  printf '%s\n' "${modules[@]}" | grep -m 1 "/$1\$"
}

# Prints the modules that match a regular expression; with -v, the others.
modules_like() { printf '%s\n' "${modules[@]}" | grep -E "$@"; }

# Prints the test classes of modules, as Surefire's include patterns.
tests_of() {
  local module
  for module; do
    [ ! -d "$module/src/test/java" ] || find "$module/src/test/java" -name '*Test.java' | sed 's|.*/src/test/java/||'
  done
}

# Like tests_of, with the tests in other modules that a change of these must pass.
tests_for() {
  local module
  for module; do
    tests_of "$module"
    tests_named_after "$module"
    case $module in
      core/replica) tests_of core/broker | grep -E "$replication_tests" ;;
      services/schemas/registry) tests_of "$(folder_of testkit-schemas)" ;;
      runtime/node) tests_of host ;;
      services/tables/catalog) tests_of services/tables/writer ;;
      services/admin) tests_of tools console ;;
    esac
  done | sort -u
}

# Prints each test XTest, of any module, that imports a class X of this module.
tests_named_after() {
  local file class
  { git grep --untracked -E '^import barnabas\.' -- '*Test.java' || true; } |
    sed -nE 's|^.*/src/test/java/(.*/([A-Za-z]+)Test\.java):import (.*\.\2);|\1 \3|p' | while read -r file class; do
    [ ! -e "$1/src/main/java/${class//.//}.java" ] || echo "$file"
  done
}

# Prints the modules of the tests that standard input lists.
modules_of_tests() {
  local file module
  while read -r file; do
    for module in "${modules[@]}"; do
      [ ! -e "$module/src/test/java/${file%%#*}" ] || echo "$module"
    done
  done | sort -u
}

# Print the tests of modules that `./barnabas test` runs, and the others.
first_tests_of() { tests_of "$@" | awk -v slow="$slow_tests" -v clients="$client_tests" '$0 !~ slow || $0 ~ clients'; }
other_tests_of() { tests_of "$@" | grep -vxFf <(first_tests_of "$@"); }

# Forgets the reports of earlier runs, and prints the time report when the script ends.
begin() {
  local module
  rm -rf "$logs"
  for module in "${modules[@]}" examples/*/; do rm -rf "$module/target/surefire-reports"; done
  mkdir -p "$logs"
  : >"$logs/steps"
  trap 'report $?' EXIT
}

# Runs a command, and records its output and its time under a name.
step() {
  local name=$1 status=0 TIMEFORMAT="$1 %R %U %S" LC_NUMERIC=C
  shift
  { time "$@" 2>&1 | tee "$logs/$name.log" || status=$?; } 2>>"$logs/steps"
  [ "$status" -eq 0 ] || echo "$name" >>"$logs/failed"
  return "$status"
}

# Runs two commands concurrently, and fails if either fails. Unlike a background job, a pipeline receives Ctrl-C.
both() { { "$1" >&3 | "$2"; } 3>&1; }

# Runs a script of console/package.json. Its packages are installed when the lock file has changed.
front_end() {
  local installed=console/node_modules/.installed-lock.json
  if ! cmp -s console/package-lock.json "$installed"; then
    workshop/needs web && npm --prefix console --loglevel error --no-audit --no-fund --ignore-scripts ci || return
    cp console/package-lock.json "$installed"
  fi
  npm --prefix console run --silent "$1"
}

check_format() { check_java_format && check_other_languages; }
check_java_format() { step format nice mvn -B -ntp -q "$spotless:check"; }
check_other_languages() { step front-end front_end check && step scripts lint_scripts; }

lint_scripts() {
  if [ ! -e target/script-tools ] && ! command -v micromamba >/dev/null; then
    skip 'the checks of scripts: they need micromamba'
  else
    workshop/needs scripts && workshop/lint-scripts
  fi
}

browser_tests() { step browser front_end test; }
compile_all() { step compile maven -q process-test-classes; }
build_all() { step build ./barnabas build -DskipTests verify && touch "$built_all"; }

is_all_built() {
  [ -e "$built_all" ] && [ -z "$(find . \( -name target -o -name node_modules -o -name .git \) -prune -o \
    -newer "$built_all" \( -path '*/src/*' -o -name pom.xml \) -print -quit)" ]
}

# Runs Error Prone and NullAway on compiled modules.
#   lint NICENESS MODULE...
lint() {
  local projects="workshop/lint ${*:2}"
  nice -n "$1" mvn -B -ntp -q "${compiled[@]}" -Dmaven.test.skip -pl "${projects// /,}" -am test-compile \
    dependency:build-classpath -Dmdep.outputFile=target/class-path || return
  nice -n "$1" "$JAVA_HOME/bin/java" @.mvn/jvm.config -XX:TieredStopAtLevel=4 -XX:FreqInlineSize=100 \
    -XX:InlineSmallCode=1000 -Xmn512m -Xmx2g -cp "workshop/lint/target/classes:$(cat workshop/lint/target/class-path)" \
    barnabas.lint.Lint "${@:2}"
}

# Installs the jars that build_all made. Inside a parallel build, install-file would disturb the other modules.
install_artifacts() {
  local module
  for module in application testkit testkit-schemas; do
    mvn -B -ntp -q -pl ":$module" install:install-file@artifact{,-as-snapshot,-as-0.3.0,-as-0.4.0} || return
  done
}

# Runs the compiled tests that standard input lists.
#   run_tests NAME NICENESS [MAVEN OPTION...]
run_tests() {
  cat >"$logs/$1.tests"
  step "$1" surefire "$@" </dev/null | without_progress
}

# With --fail-never, a failed test does not skip the modules that depend on its own, but Maven's exit code is then 0.
surefire() {
  nice -n "$2" mvn -B -ntp -T2 --fail-never -Dstyle.color=never "${compiled[@]}" \
    -Dsurefire.includesFile="$logs/$1.tests" ${SEEDS:+-Dbarnabas.seeds="$SEEDS"} "${@:3}" compile surefire:test |
    { passed=1
      while IFS= read -r line; do
        printf '%s\n' "$line"
        [ "$line" != '[INFO] BUILD SUCCESS' ] || passed=0
      done
      exit "$passed"; }
}

# Drops Maven's lines about steps that did nothing.
without_progress() {
  grep --line-buffered -vE '\[INFO\] *($|-|Building |[Ss]kip|Scanning |Reactor |Regist|Recompiling |Nothing |Copying |Results:|Finished |Not compiling|No tests|Using |T E S T S|Running |.* SUCCESS \[|.*\[(jar|pom)\]$)' || true
}

# Compiles modules and their dependencies, and runs the tests that standard input lists.
#   test_modules MODULES [MAVEN OPTION...]
test_modules() {
  local projects phase=test tests
  tests=$(cat)
  projects=$({ echo "$1"; modules_of_tests <<<"$tests"; } | paste -sd ' ')
  if tr ' ' '\n' <<<"$projects" | grep -qE "$needs_build"; then
    step build ./barnabas build -DskipTests "${@:2}" verify </dev/null && run_tests tests 0 <<<"$tests"
    return
  fi
  # The launcher compiles against jars. Maven would recompile everything if the class path changed to folders.
  if ! tr ' ' '\n' <<<"$projects" | grep -qv '^core/'; then phase=package; fi
  echo "$tests" >"$logs/tests.tests"
  step tests maven -pl "${projects// /,}" -am -Dsurefire.includesFile="$logs/tests.tests" \
    ${SEEDS:+-Dbarnabas.seeds="$SEEDS"} "${@:2}" "$phase" </dev/null | without_progress
}

check_module() {
  local module=$1 class=${2%%#*} tests
  # A class may be given with its package or as a path.
  class=${class%.java}
  class=${class##*[./]}
  tests=$(tests_for "$module")
  if [ -n "$class" ]; then
    tests=$(grep -E "/$class(Test)?\.java\$" <<<"$tests") || { echo "$module has no test class $class" >&2; exit 2; }
    [[ $2 != *'#'* ]] || tests=$(sed "s/\$/#${2#*#}/" <<<"$tests")
  fi
  [ -n "$tests" ] || { echo "$module has no tests of its own" >&2; exit 2; }
  [[ $module != core/* ]] || : "${SEEDS:=$few_seeds}"
  begin
  test_modules "$module" <<<"$tests"
  # Surefire passes if a method name matches nothing.
  grep -q 'Tests run: [1-9]' "$logs/tests.log" || { echo "no test has run" >&2; exit 2; }
}

# Prints the modules with files that differ from a commit. `rules` checks pages and code, and `compat` the scripts.
changed_modules() {
  local file
  { git diff --name-only --no-renames "$1" -- && git ls-files --others --exclude-standard; } | while read -r file; do
    case $file in
      pom.xml | .mvn/*) modules_like -v "$needs_build" ;;
      barnabas | packaging/* | Dockerfile) echo workshop/compat ;;
      *.md | *.java | *.sh | *.py) echo workshop/rules ;;
    esac
    while [[ $file = */* ]]; do
      file=${file%/*}
      if modules_like -x "$file"; then break; fi
    done
  done | sort -u
}

check_changed() {
  changed=$(changed_modules "$1" | paste -sd ' ')
  [ -n "$changed" ] || { echo "no module differs from $1"; return; }
  echo "testing $changed"
  begin
  both check_format changed_tests
  step compile maven -q -pl :lint compile
  # shellcheck disable=SC2086
  step lint lint 0 $changed
}

# The last pattern matches no test: Surefire would take an empty list for all tests.
# shellcheck disable=SC2086
changed_tests() { { tests_for $changed; echo none.java; } | test_modules "$changed"; }

check_lint() {
  begin
  both check_format compile_all
  step lint lint 0 "${modules[@]}"
}

check_browser() {
  workshop/needs tests browser
  begin
  step build ./barnabas build
  CONSOLE_SCREENSHOTS=${1:+$(mkdir -p "$1" && cd "$1" && pwd)} browser_tests
}

check_quick() {
  longer_checks="other projects' clients, the browser, the examples and the chaos tests; ./barnabas test --all runs them"
  check_lint
  # shellcheck disable=SC2046
  tests_of $(modules_like -v "$needs_build") | run_tests tests 0 -DexcludedGroups=simulator
}

check_test() {
  case $1 in
    '') check_first ;;
    --rest) check_rest ;;
    --all) ./check test && exec ./check test --rest ;;
    -h | --help) usage | grep 'check test' ;;
    *) echo "test has the options --all and --rest, not '$1'" >&2 && exit 2 ;;
  esac
}

check_first() {
  longer_checks='lint and the slow tests, which ./barnabas test --rest runs'
  selected=first_tests_of
  workshop/needs tests
  begin
  build_all
  both background_tests waiting_tests
}

check_rest() {
  longer_checks='the long suites of ./check clients, and the other longer checks of ./check --help'
  selected=other_tests_of
  workshop/needs tests browser
  begin
  is_all_built || build_all
  both background_checks waiting_checks
}

# The tests that only compute run at a low priority, on the CPU time that the others leave while they wait. The
# simulator has the lowest, so it ends last. It uses all cores, which leaves none idle.
background_tests() { both simulator_tests computing_tests; }

background_checks() { both background_tests static_checks; }

static_checks() { both check_java_format lint_all; }

lint_all() { step lint lint 8 "${modules[@]}"; }

simulator_tests() {
  { "$selected" workshop/sim; [ "$selected" != first_tests_of ] || echo "$first_seeds"; } |
    run_tests simulator 19 -pl workshop/sim -am
}

# shellcheck disable=SC2046
computing_tests() { "$selected" $(modules_like "$computes_only") | run_tests computing 8 -DforkCount=1; }

# shellcheck disable=SC2046
waiting_tests() { "$selected" $(modules_like -v "$computes_only|^workshop/sim$") | run_tests waiting 0 -DforkCount=1; }

waiting_checks() {
  local example status=0
  check_other_languages || status=1
  # The examples are separate projects, which find the client and the testkit in the local Maven repository.
  step install install_artifacts || return
  for example in examples/*/; do
    step "$(basename "$example")" maven -f "$example" verify | without_progress || status=1
  done
  browser_tests || status=1
  waiting_tests && return "$status"
}

# Prints the seconds per step, per module and for the slowest test classes, then what was skipped, and the verdict.
report() {
  local module status=$1
  printf '\n%-44s %7s %7s\n' step seconds CPU
  awk '{ printf "  %-42s %7.0f %7.0f\n", $1, $2, $3 + $4 }' "$logs/steps"
  for module in "${modules[@]}"; do
    [ ! -d "$module/target/surefire-reports" ] || find "$module/target/surefire-reports" -name 'TEST-*.xml' \
      -exec sed -n "s|.*<testsuite .* name=\"\([^\"]*\)\" time=\"\([0-9.]*\)\" tests=\"\([0-9]*\)\".*|\2 \3 \1 $module|p" {} +
  done | sort -rn >"$logs/classes"
  if [ -s "$logs/classes" ]; then
    printf '%-44s %7s %7s\n' 'module (sum of its classes, which overlap)' seconds tests
    awk '{ seconds[$4] += $1; tests[$4] += $2 }
      END { for (module in tests) printf "  %-42s %7.0f %7d\n", module, seconds[module], tests[module] }' "$logs/classes" |
      sort -k2,2rn
    printf '%-44s %7s %7s\n' 'slowest test classes' seconds tests
    awk 'NR <= 20 { sub(/^barnabas\./, "", $3); printf "  %-42s %7.1f %7d\n", $3, $1, $2 }' "$logs/classes"
  fi
  if ! workshop/skipped "$logs" "${modules[@]}" examples/*/; then
    echo skipped >>"$logs/failed"
    status=1
  fi
  [ -z "${longer_checks:-}" ] || echo "not in this run: $longer_checks"
  if [ "$status" -eq 0 ]; then
    echo "PASSED in $SECONDS s"
  else
    cat "$logs"/*.log | grep -E '^\[ERROR\]   [A-Z]|\.java:[0-9]+: error: ' || true
    echo "FAILED after $SECONDS s: $([ ! -e "$logs/failed" ] || paste -sd ' ' "$logs/failed"); see ${logs#"$PWD"/}"
  fi
  exit "$status"
}
