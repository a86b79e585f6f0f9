package barnabas.host.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests reading Linux memory limits from cgroup file trees.
class MemoryLimitTest {
  private static final String UNIFIED =
      "31 23 0:27 %s /sys/fs/cgroup rw,nosuid - cgroup2 none rw\n";
  private static final String OLDER =
      "32 23 0:28 /x /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n"
          + "33 23 0:29 %s /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n";

  @TempDir Path root;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void aContainerSeesItsOwnGroupAsTheRoot() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("proc/self/mountinfo", UNIFIED.formatted("/"));
    write("sys/fs/cgroup/memory.max", "1073741824\n");

    assertThat(MemoryLimit.bytes(root)).isEqualTo(1L << 30);
  }

  @Test
  void theLimitOfAServiceAndOfEveryGroupAroundItCounts() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/barnabas.service\n");
    write("proc/self/mountinfo", UNIFIED.formatted("/"));
    write("sys/fs/cgroup/system.slice/barnabas.service/memory.max", "800\n");
    write("sys/fs/cgroup/system.slice/barnabas.service/memory.high", "max\n");

    long ofService = MemoryLimit.bytes(root);
    write("sys/fs/cgroup/system.slice/memory.max", "700\n");
    long ofSlice = MemoryLimit.bytes(root);
    write("sys/fs/cgroup/system.slice/barnabas.service/memory.high", "600\n");

    assertThat(ofService).isEqualTo(800);
    assertThat(ofSlice).isEqualTo(700);
    assertThat(MemoryLimit.bytes(root)).isEqualTo(600);
  }

  @Test
  void version1KeepsItsMemoryGroupsApart() throws IOException {
    write("proc/self/cgroup", "6:cpu,cpuacct:/x\n5:memory:/docker/0123/inner\n0::/\n");
    write("proc/self/mountinfo", OLDER.formatted("/docker/0123"));
    write("sys/fs/cgroup/cpu/memory.limit_in_bytes", "1\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "900\n");
    write("sys/fs/cgroup/memory/inner/memory.limit_in_bytes", "9223372036854771712\n");

    assertThat(MemoryLimit.bytes(root)).isEqualTo(900);
  }

  @Test
  void withoutGroupsThereIsNoLimit() throws IOException {
    assertThat(MemoryLimit.bytes(root)).isEqualTo(Long.MAX_VALUE);

    write("proc/self/cgroup", "0::/../other\n");
    write("proc/self/mountinfo", UNIFIED.formatted("/../../.."));

    assertThat(MemoryLimit.bytes(root)).isEqualTo(Long.MAX_VALUE);
  }
}
