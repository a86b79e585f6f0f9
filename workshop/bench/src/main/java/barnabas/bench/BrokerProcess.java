package barnabas.bench;

import barnabas.bench.WarmUp.CpuSeconds;
import barnabas.bench.load.CpuClock;
import barnabas.bench.load.KernelCounters;
import barnabas.bench.load.Profile;
import barnabas.harness.JavaProcess;
import barnabas.harness.Node;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running broker process, with its CPU, memory and I/O usage as the kernel reports it.
final class BrokerProcess implements AutoCloseable {
  private static final int STOP_SECONDS_MAX = 120;

  private final Node node;
  private CpuClock clock;
  private @Nullable Profile profile;
  private Map<Path, Double> compilersBefore = Map.of();
  private double cpuSecondsBefore;
  private CpuSeconds measured = new CpuSeconds(0, 0);

  /// Starts the node.
  BrokerProcess(Node node) throws IOException {
    this.node = node.start();
    this.clock = new CpuClock(node.pid());
  }

  /// Starts the node again, after it has ended.
  void restart() throws IOException {
    clock = new CpuClock(node.start().pid());
  }

  /// Records what [#beginMeasuring] and [#endMeasuring] enclose from now on; null for nothing.
  void profile(@Nullable Profile wanted) {
    profile = wanted;
  }

  double secondsSinceStart() {
    return node.sinceStart().toNanos() / 1e9;
  }

  /// CPU seconds, user and system, since the process began.
  double cpuSeconds() {
    return clock.seconds();
  }

  /// The warm-up is over: the load's cost is measured from now on.
  void beginMeasuring() throws IOException, InterruptedException {
    if (profile != null) {
      profile.begin(node.pid());
    }
    compilersBefore = compilerSeconds();
    cpuSecondsBefore = cpuSeconds();
  }

  /// @return CPU seconds since the beginning
  double endMeasuring() throws IOException, InterruptedException {
    double used = cpuSeconds() - cpuSecondsBefore;
    double compilers =
        compilerSeconds().entrySet().stream()
            .mapToDouble(each -> each.getValue() - compilersBefore.getOrDefault(each.getKey(), 0.0))
            .sum();
    measured = new CpuSeconds(used, compilers);
    if (profile != null) {
      profile.end(node.pid());
    }
    return used;
  }

  /// The CPU time of the last measurement.
  CpuSeconds measured() {
    return measured;
  }

  void forgetMeasurement() {
    measured = new CpuSeconds(0, 0);
  }

  /// By thread, since the JVM ends idle compiler threads.
  private Map<Path, Double> compilerSeconds() throws IOException {
    Map<Path, Double> seconds = new HashMap<>();
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + node.pid(), "task"))) {
      for (Path thread : threads) {
        try {
          String stat = Files.readString(thread.resolve("stat"));
          seconds.put(thread, KernelCounters.compilerCpuSeconds(stat));
        } catch (IOException unreadable) {
          if (Files.exists(thread)) {
            throw unreadable;
          }
        }
      }
    }
    return seconds;
  }

  /// Resident memory in MiB.
  double residentMiB() throws IOException {
    return counter("status", "VmRSS:") / 1024.0;
  }

  /// The objects on its heap after a full garbage collection, in MiB.
  double liveHeapMiB() throws IOException, InterruptedException {
    String histogram =
        Program.output(JavaProcess.tool("jcmd"), "" + node.pid(), "GC.class_histogram").strip();
    // The last line has the totals, and the bytes last.
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) / (double) (1 << 20);
  }

  /// Bytes read since the process began, from files and sockets, page cache or not.
  long readBytes() throws IOException {
    return counter("io", "rchar:");
  }

  /// Open files and sockets.
  long openFiles() throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + node.pid(), "fd"))) {
      return descriptors.count();
    }
  }

  /// Whether it still has a deleted segment open, as Barnabas does while it frees one little by
  /// little.
  boolean holdsDeletedSegment() throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + node.pid(), "fd"))) {
      return descriptors.anyMatch(BrokerProcess::isDeletedSegment);
    }
  }

  private static boolean isDeletedSegment(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().endsWith(".log (deleted)");
    } catch (IOException _) {
      // It was closed meanwhile.
      return false;
    }
  }

  private long counter(String file, String name) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + node.pid(), file))) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    throw new IOException("no " + name + " of process " + node.pid());
  }

  boolean isAlive() {
    return node.isAlive();
  }

  /// Asks it to stop, and waits until it has.
  ///
  /// @return seconds that this took
  /// @throws IOException if it had to be killed
  double stop() throws IOException, InterruptedException {
    long asked = System.nanoTime();
    if (node.stop(Duration.ofSeconds(STOP_SECONDS_MAX)) == Node.RUNNING) {
      throw new IOException("the broker did not stop within " + STOP_SECONDS_MAX + " s");
    }
    return (System.nanoTime() - asked) / 1e9;
  }

  /// Kills it: its files are deleted anyway.
  @Override
  public void close() {
    node.kill();
  }
}
