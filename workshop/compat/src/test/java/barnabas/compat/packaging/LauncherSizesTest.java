package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the sizes that the launcher chooses, on machines that are imitated by files.
@Tag("slow")
class LauncherSizesTest {
  private static final long MIB = 1 << 20;

  @TempDir Path root;

  @ParameterizedTest
  @CsvSource({
    "256, 128, 224, Serial",
    "512, 128, 224, Serial",
    "640, 128, 352, Serial",
    "1024, 128, 512, Serial",
    "2048, 256, 512, G1",
    "24576, 3072, 768, G1",
    "1048576, 8192, 2048, G1"
  })
  void heapDirectMemoryAndCollectorFollowTheMachine(
      long memoryMib, int heapMib, int directMib, String collector) throws IOException {
    machine(memoryMib);

    assertThat(flags(""))
        .contains(
            "-Xmx" + heapMib + "m",
            "-XX:MaxDirectMemorySize=" + directMib + "m",
            "-Dbarnabas.direct.mib=" + directMib)
        .filteredOn(flag -> flag.startsWith("-XX:+Use") && flag.endsWith("GC"))
        .containsExactly("-XX:+Use" + collector + "GC");
  }

  @ParameterizedTest
  @CsvSource({
    "0::/, memory.max",
    "0::/system.slice/barnabas.service, system.slice/barnabas.service/memory.high",
    "0::/system.slice/barnabas.service, system.slice/memory.max",
    "0::/kubepods/pod:with:colons, kubepods/pod:with:colons/memory.max",
    "4:memory:/docker/0123, memory/docker/0123/memory.limit_in_bytes",
    "4:memory:/docker/0123, memory/memory.limit_in_bytes",
    "'4:cpu,memory:/', 'cpu,memory/memory.limit_in_bytes'"
  })
  void theLimitOfACgroupOrItsAncestorCounts(String membership, String file) throws IOException {
    machine(65_536);
    write("proc/self/cgroup", "7:pids:/other\n" + membership);
    write("sys/fs/cgroup/" + file, Long.toString(4_096 * MIB));

    assertThat(flags("")).contains("-Xmx512m");
  }

  @ParameterizedTest
  @CsvSource({"max", "9223372036854771712", "137438953472", "''"})
  void aCgroupWithoutALowerLimitLeavesTheMachinesMemory(String limit) throws IOException {
    machine(16_384);
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", limit);

    assertThat(flags("")).contains("-Xmx2048m");
  }

  @Test
  void aSystemWithoutProcCountsAsEightGib() throws IOException {
    assertThat(flags("")).contains("-Xmx1024m");
  }

  @ParameterizedTest
  @CsvSource({
    "24576, -Xmx200m, Serial",
    "24576, -Xmx4g -Xmx131072k, Serial",
    "24576, -XX:MaxHeapSize=134217728, Serial",
    "1024, -Xmx512M, G1",
    "1024, -XX:MaxHeapSize=536870912, G1",
    "24576, -XX:+UseParallelGC, Parallel"
  })
  void theCollectorFitsTheUsersOptions(long memoryMib, String options, String collector)
      throws IOException {
    machine(memoryMib);

    assertThat(flags(options))
        .filteredOn(flag -> flag.startsWith("-XX:+Use") && flag.endsWith("GC"))
        .containsExactly("-XX:+Use" + collector + "GC");
  }

  @Test
  void aSmallInitialHeapKeepsTheMaximum() throws IOException {
    machine(1_024);

    assertThat(flags("-Xms64m")).contains("-Xmx128m", "-Xms64m").doesNotContain("-Xms48m");
  }

  @ParameterizedTest
  @CsvSource({
    "262144, 0-63, '', 4096",
    "262144, '0-31,40,64-95', '', 4160",
    "262144, 0-1, -XX:ActiveProcessorCount=128, 8192",
    "262144, 0-63, -XX:ActiveProcessorCount=2, 2048",
    "16384, 0-63, '', 2048",
    "4096, 0-63, '', 512",
    "512, 0-63, '', 224"
  })
  void directMemoryGrowsWithTheCoresUpToAnEighthOfTheMemory(
      long memoryMib, String cpus, String options, int directMib) throws IOException {
    machine(memoryMib);
    write("proc/self/status", "Name:\tbash\nCpus_allowed:\tff\nCpus_allowed_list:\t" + cpus);

    assertThat(flags(options)).contains("-XX:MaxDirectMemorySize=" + directMib + "m");
  }

  @Test
  void requestMemoryDoesNotFollowTheMachineIfTheUserLimitsDirectMemory() throws IOException {
    machine(65_536);

    assertThat(flags("-XX:MaxDirectMemorySize=600m"))
        .filteredOn(flag -> flag.contains("irect"))
        .containsExactly("-XX:MaxDirectMemorySize=600m");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "names_controllers|false",
        "names_controllers one.properties|false",
        "names_controllers --override log.dirs=a,b missing.properties|false",
        "names_controllers --port 1 three.properties|true",
        "names_controllers --override controller.quorum.bootstrap.servers=a:1,b:1|true",
        "names_controllers --nodes 3|true",
        "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1 names_controllers|false",
        "export KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1; names_controllers|true"
      })
  void onlyANodeOfAClusterGetsItsCompilerFlags(String command, boolean cluster) throws IOException {
    write(
        "one.properties",
        "#controller.quorum.voters=1@a:1,2@b:1\ncontroller.quorum.voters=1@a:1\nprocess.roles=broker,controller");
    write("three.properties", "node.id=1\r\ncontroller.quorum.voters = 1@a:1,2@b:1,3@c:1\r");

    assertThat(run(command + " && echo true || echo false", ""))
        .containsExactly(Boolean.toString(cluster));
  }

  @ParameterizedTest
  @CsvSource({
    "'', -Xmx300m, -XX:+UseG1GC",
    "-Xmx4g, -Xmx4g, -XX:+UseG1GC",
    "-XX:+UseParallelGC, -Xmx300m, -XX:+UseParallelGC"
  })
  void aCopierGetsABoundedHeapAndOneCollector(String options, String heap, String collector)
      throws IOException {
    String commands =
        """
        command=barnabas lib=$PWD java=echo BARNABAS_OPTS=$2
        launch standby follow | tr ' ' '\\n'
        """;

    List<String> flags = run(commands, options);

    assertThat(flags).filteredOn(flag -> flag.startsWith("-Xmx")).containsExactly(heap);
    assertThat(flags)
        .filteredOn(flag -> flag.matches("-XX:\\+Use.*GC"))
        .last()
        .isEqualTo(collector);
    assertThat(flags).doesNotContain("-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError");
  }

  private void machine(long memoryMib) throws IOException {
    write("proc/meminfo", "MemTotal:       " + (memoryMib << 10) + " kB\nMemFree: 1 kB");
  }

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text + "\n");
  }

  private List<String> flags(String options) throws IOException {
    return run(
        """
        flags=("${broker_flags[@]}")
        find_memory "$PWD"
        find_cores "$PWD"
        add_sizes "$2"
        add_options "$2"
        printf '%s\\n' "${flags[@]}"
        """,
        options);
  }

  /// Runs commands with the launcher's functions, and returns the lines of their output.
  private List<String> run(String commands, String options) throws IOException {
    write(
        "script",
        """
        set -euo pipefail
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
        . "$1"
        """
            + commands);
    String launch = Checkout.ROOT.resolve("packaging/launch.sh").toAbsolutePath().toString();

    Program.Ended ended = Program.run(root, "", List.of("bash", "script", launch, options));

    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output().lines().toList();
  }
}
