package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.harness.Program;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// `./barnabas`, as a user runs it against one cluster.
///
/// @param options behind every command: where the cluster is, and how to log in
public record Cli(List<String> options) {
  public static final ObjectMapper JSON = new ObjectMapper();

  public static Cli of(Broker broker) {
    return new Cli(List.of("-b", broker.address()));
  }

  /// @param message the command and its arguments, with spaces between
  /// @param more arguments that may have spaces
  public Program.Ended attempt(String message, String... more) {
    return feed("", message, more);
  }

  public Program.Ended feed(String input, String message, String... more) {
    List<String> command = new ArrayList<>();
    command.add(Checkout.LAUNCHER.toAbsolutePath().toString());
    Stream.of(message.strip().split("\\s+")).forEach(command::add);
    command.addAll(List.of(more));
    command.addAll(options);
    return Program.run(Path.of("."), input, command);
  }

  /// What a command prints that has to end well.
  public String run(String message, String... more) {
    return runWithInput("", message, more);
  }

  public String runWithInput(String input, String message, String... more) {
    Program.Ended ended = feed(input, message, more);
    assertThat(ended.code()).as("%s: %s", message, ended.output()).isZero();
    return ended.output();
  }

  public JsonNode json(String message) {
    try {
      return JSON.readTree(run(message, "--json"));
    } catch (JsonProcessingException e) {
      throw new AssertionError(message + " printed no JSON", e);
    }
  }

  /// Ends the first broker's Connect worker with SIGKILL.
  public void killWorker() {
    long pid = json("connect workers").get(0).get("pid").asLong();
    ProcessHandle worker = ProcessHandle.of(pid).orElseThrow();
    worker.destroyForcibly();
    worker.onExit().join();
  }
}
