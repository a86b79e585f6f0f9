package barnabas.compat.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.compat.harness.Checkout;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client in a process or a thread, and its lines: `OK` with a result, or `ERROR` with what the
/// application was told. It ends at an error after which it can't go on. Owned by the test.
final class RunningClient implements AutoCloseable {
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final @Nullable Process process;
  private final Thread thread;

  /// Runs until its thread is interrupted.
  interface Body {
    void run(Consumer<String> lines) throws Exception;
  }

  RunningClient(Body body) {
    process = null;
    thread = start(body);
  }

  /// @param name of the file with its log
  RunningClient(String name, List<String> command) throws IOException {
    var log = ProcessBuilder.Redirect.appendTo(Checkout.TARGET.resolve(name + ".log").toFile());
    Process started = new ProcessBuilder(command).redirectError(log).start();
    process = started;
    thread = start(out -> started.inputReader().lines().forEach(out));
  }

  static String error(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return "ERROR " + cause.getClass().getSimpleName();
  }

  List<String> results() {
    return after("OK ");
  }

  List<String> errors() {
    return after("ERROR ");
  }

  boolean hasEnded() {
    return !thread.isAlive();
  }

  void sendLine() throws IOException {
    if (process != null) {
      process.getOutputStream().write("\n".getBytes(UTF_8));
      process.getOutputStream().flush();
    }
  }

  @Override
  public void close() {
    if (process != null) {
      process.toHandle().destroyForcibly();
    } else {
      thread.interrupt();
    }
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<String> after(String prefix) {
    return lines.stream()
        .filter(each -> each.startsWith(prefix))
        .map(each -> each.substring(prefix.length()))
        .toList();
  }

  private Thread start(Body body) {
    return Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                body.run(lines::add);
              } catch (Exception e) {
                lines.add(error(e));
              }
            });
  }
}
