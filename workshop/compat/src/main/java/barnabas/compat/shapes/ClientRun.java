package barnabas.compat.shapes;

import static barnabas.compat.harness.Scenarios.check;

import barnabas.compat.harness.Scenarios;
import barnabas.harness.Folders;
import barnabas.harness.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;

/// A running program of a [ShapeClient], and the records that it has printed. A thread of its own
/// reads the output.
final class ClientRun implements AutoCloseable {
  /// The time in which surplus records, or a failure at a log's end, would show.
  private static final long SURPLUS_WAIT_MS = 700;

  private final IsolationLevel level;
  private final Path errors = Folders.temporary().resolve("errors");
  private final Map<String, List<String>> byPartition = new ConcurrentHashMap<>();
  private final Process process;

  ClientRun(ShapeClient client, IsolationLevel level, ShapedTopics topics) throws IOException {
    this.level = level;
    ProcessBuilder program = client.program().redirectError(errors.toFile());
    var command = new ArrayList<>(program.command());
    command.addAll(
        List.of(
            topics.bootstrap().split(",", -1)[0],
            level.toString(),
            Integer.toString(ShapeClient.FETCH_BYTES)));
    command.addAll(topics.names());
    process = program.command(command).start();
    Thread.ofPlatform().daemon().start(() -> process.inputReader().lines().forEach(this::printed));
  }

  /// Waits until the client has printed the last record of each of these logs, or has stalled.
  void awaitEnds(List<ShapedLog> logs) throws IOException, InterruptedException {
    Scenarios.await(
        "the first record",
        Scenarios.RECOVERY_S,
        () -> !process.isAlive() || logs.stream().anyMatch(log -> !records(log).isEmpty()));
    Wait.poll(
        Duration.ofSeconds(Scenarios.DEADLINE_S),
        Duration.ofMillis(50),
        () ->
            !process.isAlive()
                || logs.stream()
                    .allMatch(log -> records(log).contains(log.expected(level).getLast())));
    check(
        !process.waitFor(SURPLUS_WAIT_MS, TimeUnit.MILLISECONDS),
        "the client has ended: " + Files.readString(errors));
  }

  List<String> records(ShapedLog log) {
    return List.copyOf(byPartition.getOrDefault(log.partition().toString(), List.of()));
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }

  private void printed(String line) {
    String[] fields = line.split(" ", 4);
    byPartition
        .computeIfAbsent(fields[0], _ -> new CopyOnWriteArrayList<>())
        .add(fields.length == 4 ? ShapedLog.summary(fields[1], fields[2], fields[3]) : line);
  }
}
