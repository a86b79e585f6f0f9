package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The result of running a command.
public record CommandResult(int code, String out, String err) {

  public static CommandResult of(String input, String... args) {
    var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code =
        Main.run(new Terminal(in, out, new PrintStream(err, true, StandardCharsets.UTF_8)), args);
    return new CommandResult(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /// For a broker that runs. By default, a command gives up if the broker's first response takes
  /// two seconds. A command with a file of properties or a request timeout runs unchanged.
  public static CommandResult patiently(String input, String... args) {
    return of(input, withLongTimeouts(args));
  }

  static String[] withLongTimeouts(String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    if (all.stream().noneMatch(arg -> arg.matches("(--command-config|request\\.timeout).*"))) {
      all.add("--property=request.timeout.ms=30000");
      all.add("--property=socket.connection.setup.timeout.ms=30000");
      all.add("--property=connection.silence.ms=30000");
    }
    return all.toArray(String[]::new);
  }

  /// Repeats a command that gives up after a short time, until it has come far enough. After a
  /// minute, returns the last result.
  public static CommandResult repeatedUntil(
      Predicate<CommandResult> hasComeFarEnough, Supplier<CommandResult> command) {
    long beganNanos = System.nanoTime();
    while (true) {
      CommandResult result = command.get();
      if (hasComeFarEnough.test(result) || System.nanoTime() - beganNanos > 60_000_000_000L) {
        return result;
      }
    }
  }

  /// Completes a command line for which the broker has names.
  public static CommandResult ofCompletion(String line) {
    return repeatedUntil(ran -> !ran.out.isEmpty(), () -> of("", "completion", "--names", line));
  }

  /// It was done; its lines.
  public List<String> done() {
    assertThat(code).as(err).isZero();
    return out.lines().toList();
  }

  /// It was refused with one line, which it gives.
  public String refused() {
    return failed(1);
  }

  /// It was called wrongly, and said so in one line, which it gives.
  public String misused() {
    String line = failed(2);
    assertThat(line).endsWith("--help')");
    return line;
  }

  private String failed(int expected) {
    assertThat(code).as(out + err).isEqualTo(expected);
    assertThat(err.lines()).hasSize(1);
    return err.strip();
  }
}
