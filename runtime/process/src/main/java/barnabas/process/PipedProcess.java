package barnabas.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A child process that exchanges lines over its standard streams. The pipes have dedicated
/// threads, so a hung process blocks no caller. Callable on any thread.
public final class PipedProcess {
  private static final Logger LOG = LoggerFactory.getLogger(PipedProcess.class);
  private static final long WRITER_IDLE_MS_MAX = 60_000;

  /// A process that the child has started may keep its output open.
  private static final long LAST_LINES_MS_MAX = 1_000;

  /// Meant for the broker's JVM, and not for a child's.
  private static final List<String> JVM_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final Process process;
  private final Executor writer;

  /// Starts the process.
  ///
  /// @param unsentMax writes that may wait for the process to read them; further ones are dropped
  public PipedProcess(ProcessBuilder builder, int unsentMax) throws IOException {
    builder.environment().keySet().removeAll(JVM_VARIABLES);
    PasswordOptions.passOn(builder.environment());
    this.process = builder.start();
    this.writer =
        new ThreadPoolExecutor(
            0,
            1,
            WRITER_IDLE_MS_MAX,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(unsentMax),
            this::thread,
            new ThreadPoolExecutor.DiscardPolicy());
  }

  public ProcessHandle handle() {
    return process.toHandle();
  }

  /// Passes each line to its consumer on the pipe's thread. Call once. An oversized or unterminated
  /// line is dropped, because a truncated message could be mistaken for a complete one.
  ///
  /// @return completes with the exit code after the last line
  public CompletableFuture<Integer> read(
      int lineBytesMax, Consumer<String> output, Consumer<String> errors) {
    CompletableFuture<Void> read =
        CompletableFuture.allOf(
            follow(process.getInputStream(), lineBytesMax, output),
            follow(process.getErrorStream(), lineBytesMax, errors));
    return process
        .onExit()
        .thenCompose(_ -> read.completeOnTimeout(null, LAST_LINES_MS_MAX, TimeUnit.MILLISECONDS))
        .thenApply(_ -> process.exitValue());
  }

  /// Writes to standard input without blocking.
  public void send(String lines) {
    writer.execute(
        () -> {
          try {
            process.getOutputStream().write(lines.getBytes(UTF_8));
            process.getOutputStream().flush();
          } catch (IOException e) {
            LOG.debug("process {} exited before reading its input", process.pid(), e);
          }
        });
  }

  /// Kills the process and its descendants.
  public void kill() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    handle().destroyForcibly();
  }

  private CompletableFuture<Void> follow(InputStream pipe, int bytesMax, Consumer<String> lines) {
    return CompletableFuture.runAsync(
        () -> {
          try (pipe) {
            split(pipe, bytesMax, lines);
          } catch (IOException | RuntimeException e) {
            LOG.warn("failed to read the output of process {}", process.pid(), e);
          }
        },
        task -> thread(task).start());
  }

  private void split(InputStream pipe, int bytesMax, Consumer<String> lines) throws IOException {
    var chunk = new byte[8 << 10];
    var line = new ByteArrayOutputStream();
    for (int count = pipe.read(chunk); count >= 0; count = pipe.read(chunk)) {
      for (int from = 0, to = 0; from < count; from = ++to) {
        while (to < count && chunk[to] != '\n') {
          to++;
        }
        line.write(chunk, from, Math.min(to - from, bytesMax - line.size()));
        if (to < count) {
          if (line.size() < bytesMax) {
            lines.accept(line.toString(UTF_8));
          } else {
            LOG.debug("dropped an oversized line from process {}", process.pid());
          }
          line = new ByteArrayOutputStream();
        }
      }
    }
  }

  private Thread thread(Runnable task) {
    return Thread.ofPlatform().name("pipe-" + process.pid()).daemon().unstarted(task);
  }
}
