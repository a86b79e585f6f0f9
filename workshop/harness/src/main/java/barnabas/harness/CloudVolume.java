package barnabas.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A mounted file system on an emulated cloud volume of 24 GiB: a loop device over a FUSE file that
/// limits bandwidth and operations, and adds latency. Needs root. Owned by its creator.
///
/// A script in its own session holds the volume until its standard input ends. So the volume is
/// also removed if this JVM is killed, or kills its child processes.
public final class CloudVolume implements AutoCloseable {
  private static final String SCRIPT = "cloud-volume.sh";

  private final Process script;

  private CloudVolume(Process script) {
    this.script = script;
  }

  /// Mounts an empty volume.
  ///
  /// @param folder is created if it is missing
  /// @throws IOException with the cause, such as missing privileges
  public static CloudVolume mount(Type type, Path folder) throws IOException {
    return mount(type, folder, false);
  }

  /// The same, optionally with a volatile write cache, like that of a consumer SSD.
  public static CloudVolume mount(Type type, Path folder, boolean hasCache) throws IOException {
    Files.createDirectories(folder);
    Path work = Files.createTempDirectory("barnabas-volume");
    for (String name : List.of(SCRIPT, "cloud-volume.c")) {
      try (InputStream source = CloudVolume.class.getResourceAsStream(name)) {
        Files.copy(Objects.requireNonNull(source, name), work.resolve(name));
      }
    }
    List<String> command =
        Program.with(
            List.of("setsid", "--fork", "--wait", "bash", work.resolve(SCRIPT).toString()),
            work.toString(),
            folder.toAbsolutePath().toString(),
            type.fileSystem(),
            String.valueOf(type.mibPerSecond()),
            String.valueOf(type.operationsPerSecond()),
            String.valueOf(type.latencyMicros()),
            hasCache ? "1" : "0");
    var volume = new CloudVolume(new ProcessBuilder(command).start());
    volume.awaitReady();
    return volume;
  }

  /// Cuts the power of the write cache: no later write becomes durable, although all succeed.
  /// [#remount] then also drops a random part of the sectors that were not flushed.
  public void cutPower() throws IOException {
    ask("cut");
  }

  /// Unmounts the file system, which must have no open files, and mounts it again.
  public void remount() throws IOException {
    ask("mount");
  }

  private void ask(String command) throws IOException {
    script.outputWriter().write(command + "\n");
    script.outputWriter().flush();
    awaitReady();
  }

  /// Unmounts the volume and deletes its contents.
  @Override
  public void close() throws IOException {
    String errors = endScript();
    if (!errors.isEmpty()) {
      throw new IOException("can't remove an emulated volume: " + errors);
    }
  }

  private void awaitReady() throws IOException {
    if (!"ready".equals(script.inputReader().readLine())) {
      throw new IOException("can't mount an emulated volume: " + endScript());
    }
  }

  /// @return the script's error messages
  private String endScript() throws IOException {
    script.getOutputStream().close();
    return script.errorReader().lines().collect(Collectors.joining("\n"));
  }

  /// The limits of a volume, which reads and writes share, and its file system.
  ///
  /// @param latencyMicros is added to each operation; FUSE adds about 150 µs more
  public record Type(
      int mibPerSecond, int operationsPerSecond, int latencyMicros, String fileSystem) {
    private static final Map<String, String> PRESETS =
        Map.of("gp3", "125,3000,700", "fast", "250,6000,700");

    /// @param text `gp3` (the defaults of AWS), `fast` or `MIB,OPS,MICROS`, each optionally with
    ///   `,xfs` or `,ext4`; or `random`, optionally with `:SEED`
    public static Type parse(String text) {
      if (text.matches("random(:-?\\d{1,18})?")) {
        int colon = text.indexOf(':');
        return random(colon < 0 ? System.nanoTime() : Long.parseLong(text.substring(colon + 1)));
      }
      String limits = text.replaceFirst(",(xfs|ext4)$", "");
      limits = PRESETS.getOrDefault(limits, limits);
      if (!limits.matches("([1-9]\\d{0,6},){2}\\d{1,7}")) {
        throw new IllegalArgumentException(
            "a volume is gp3, fast or MIB,OPS,MICROS, each optionally with ,xfs or ,ext4, or"
                + " random[:SEED]; not "
                + text);
      }
      int[] numbers = Stream.of(limits.split(",")).mapToInt(Integer::parseInt).toArray();
      return new Type(numbers[0], numbers[1], numbers[2], text.endsWith("ext4") ? "ext4" : "xfs");
    }

    /// Draws a volume of 60 to 200 MiB/s, 3,000 to 20,000 operations a second, and a latency of 30
    /// µs to 2 ms whose logarithm is uniform.
    public static Type random(long seed) {
      var random = new SplittableRandom(seed);
      return new Type(
          random.nextInt(60, 201),
          random.nextInt(3_000, 20_001),
          (int) Math.round(Math.exp(random.nextDouble(Math.log(30), Math.log(2_000)))),
          random.nextBoolean() ? "xfs" : "ext4");
    }

    public long bytesPerSecond() {
      return (long) mibPerSecond << 20;
    }

    /// The form that [#parse] reads.
    @Override
    public String toString() {
      return mibPerSecond + "," + operationsPerSecond + "," + latencyMicros + "," + fileSystem;
    }
  }
}
