package barnabas.bench;

import barnabas.harness.Folders;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The benchmark's command line. Measures each broker under comparison for several rounds, and
/// prints the tables.
public final class Main {
  private static final int WIPES_MAX = 100;
  private static final long WIPE_PAUSE_NANOS = 100_000_000;

  public static void main(String[] args) throws IOException, InterruptedException {
    if (List.of(args).containsAll(List.of("--rows", "list"))) {
      Row.all().forEach(row -> System.out.println(row.name()));
      ClusterRow.all().forEach(row -> System.out.println("with --nodes 3: " + row.name()));
      return;
    }
    Options options;
    Results results;
    try {
      options = Options.parse(args);
      results = new Results(options.turns().alternate(), options.stored());
      if (options.machine() != null) {
        MachineReport.requireDisk(options.folder());
      }
      for (int i = 0; i < options.ports(); i++) {
        requireFree(options.port() + i);
      }
    } catch (IllegalArgumentException wrong) {
      System.err.println("bench: " + wrong.getMessage() + "; --help lists the options");
      System.exit(2);
      return;
    }
    if (options.volume() != null && options.bandwidths() == null) {
      System.out.printf(
          "MiB/s, operations/s, µs and file system: --volume %s%n%n", options.volume());
    }
    Path scratch = Files.createTempDirectory(options.folder(), "barnabas-bench");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> leaveNothing(scratch)));
    try (var _ = options.mountVolume(scratch.resolve("probe"))) {
      // A machine that can't mount a volume is refused before any broker starts.
    } catch (IOException unavailable) {
      System.err.println("bench: " + unavailable.getMessage());
      System.exit(2);
    }
    MachineReport machine = options.machine();
    if (machine != null) {
      MachineReport.measureDisk(scratch, results);
    }
    if (options.bandwidths() instanceof Path picture) {
      Bandwidths.measure(options, scratch, results, picture);
    } else {
      new Rounds(options, scratch, results).run();
      new ClusterRounds(options, scratch, results).run();
    }
    results.print(System.out);
    if (machine != null) {
      machine.write(options, results);
      System.out.printf("%nThe page with the charts is %s%n", machine.page().toAbsolutePath());
    } else {
      Targets.print(Targets.of(options), results, System.out);
    }
    draw(options, results);
    System.exit(results.isComplete() ? 0 : 1);
  }

  private static void draw(Options options, Results results) throws IOException {
    Path chart = options.chart();
    if (chart != null) {
      Files.writeString(chart, HeadlineChart.of(results));
    }
    Path picture = options.curves();
    if (picture != null && results.isComplete()) {
      Files.writeString(picture, Plot.of(Curve.all(), results));
    }
  }

  /// Another broker that listens there would be measured in place of ours.
  private static void requireFree(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    } catch (IOException taken) {
      throw new IllegalArgumentException(
          "port " + port + ": " + taken.getMessage() + "; give a free one with --port", taken);
    }
  }

  /// However the run ends. If it is broken off, brokers and the main thread are still at work.
  private static void leaveNothing(Path scratch) {
    // Rows that fail from here on do so because their brokers are killed.
    PrintStream err = System.err;
    System.setErr(new PrintStream(OutputStream.nullOutputStream()));
    String reason = "";
    for (int i = 0; i < WIPES_MAX && Files.exists(scratch); i++) {
      ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
      try {
        Folders.delete(scratch);
      } catch (IOException | UncheckedIOException changing) {
        reason = changing.toString();
        // A volume may still be mounted.
        LockSupport.parkNanos(WIPE_PAUSE_NANOS);
      }
    }
    if (Files.exists(scratch)) {
      err.println("bench: " + scratch + " could not be deleted: " + reason);
    }
  }

  private Main() {}
}
