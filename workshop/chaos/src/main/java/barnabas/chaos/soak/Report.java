package barnabas.chaos.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Prints a run's events and failures, and writes them to files at once. Shared by all threads.
final class Report {
  private final PrintStream events;
  private final PrintStream retries;
  private final List<String> failures = new ArrayList<>();
  private boolean concluded;

  Report(Path folder) throws IOException {
    events = new PrintStream(folder.resolve("report.log").toFile(), UTF_8);
    retries = new PrintStream(folder.resolve("retries.log").toFile(), UTF_8);
  }

  static String trace(Throwable thrown) {
    var text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  synchronized void print(String text) {
    System.out.printf("%tT %s%n", System.currentTimeMillis(), text);
    log(text);
  }

  synchronized void log(String text) {
    events.printf("%tT %s%n", System.currentTimeMillis(), text);
  }

  synchronized void retry(String workload, Throwable cause) {
    retries.printf("%tT %s: %s", System.currentTimeMillis(), workload, trace(cause));
  }

  /// After the verdict the cluster is stopped, which the workloads that still run may notice.
  synchronized void fail(String text) {
    if (concluded) {
      log("during the shutdown: " + text);
      return;
    }
    failures.add(text);
    print("FAILED: " + text);
  }

  synchronized int failureCount() {
    return failures.size();
  }

  /// Returns whether the run has passed.
  synchronized boolean conclude() {
    concluded = true;
    print(failures.isEmpty() ? "all checks passed" : "FAILED:\n  " + String.join("\n  ", failures));
    return failures.isEmpty();
  }
}
