package barnabas.compat.harness;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import barnabas.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// A third-party client, and the program that runs typical use cases with it.
///
/// The program takes the broker's address and a prefix for topic and group names. For each scenario
/// it prints `PASS name` or `FAIL name: why`. If the suite does not fix the client's version, the
/// program may first print `VERSION …`.
///
/// @param name the suite's name, one word
/// @param client the client's usual name
/// @param version the client's version; empty if the program prints it
/// @param folder where the program runs
/// @param preparation what has to be fetched or compiled first
/// @param command the command, to which address and prefix are appended
public record Suite(
    String name,
    String client,
    String version,
    Pace pace,
    Path folder,
    Optional<Preparation> preparation,
    List<String> command) {

  /// The command that runs a suite.
  public enum Pace {
    /// Under 20 seconds: the test command plays it, too.
    QUICK,
    /// Played by `./check clients` only.
    LONG
  }

  /// A command to be run once.
  ///
  /// @param made the file that exists afterwards; created here if the command does not create it
  public record Preparation(Path made, List<String> command) {

    private static final Map<String, Object> TOOLS = new ConcurrentHashMap<>();

    public void prepare() {
      // Two suites may need the same, and be played at once. Maven need not wait for npm.
      synchronized (TOOLS.computeIfAbsent(command.getFirst(), tool -> new Object())) {
        try (FileChannel file = FileChannel.open(lockFile(), CREATE, WRITE);
            var _ = file.lock()) {
          if (!Files.exists(made)) {
            Program.mustRun(Checkout.ROOT, command);
          }
          if (!Files.exists(made)) {
            Files.createFile(made);
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }

    /// Excludes the suites' programs, which prepare other clients too.
    private Path lockFile() throws IOException {
      return Files.createDirectories(Checkout.TARGET)
          .resolve(Path.of(command.getFirst()).getFileName() + ".lock");
    }
  }

  /// The result of one scenario.
  ///
  /// @param why it failed; empty if it passed
  public record Result(String scenario, boolean passed, String why) {}

  /// The results of a suite's scenarios on one broker.
  ///
  /// @param output the program's complete output
  public record Results(String version, List<Result> results, String output) {}

  /// Prepares the program if need be, and runs it.
  ///
  /// @param broker the name of the one at this address
  public Results play(String broker, String bootstrap) {
    preparation.ifPresent(Preparation::prepare);
    var whole = new ArrayList<>(List.of("env", Broker.VARIABLE + "=" + broker));
    whole.addAll(command);
    whole.add(bootstrap);
    whole.add(name + "-" + Long.toString(System.nanoTime(), Character.MAX_RADIX));
    return read(Program.run(folder, "", whole));
  }

  private Results read(Program.Ended ended) {
    String reported = version;
    var results = new ArrayList<Result>();
    for (String line : ended.output().split("\n")) {
      if (line.startsWith("VERSION ")) {
        reported = line.substring(8);
      } else if (line.startsWith("PASS ")) {
        results.add(new Result(line.substring(5), true, ""));
      } else if (line.startsWith("FAIL ")) {
        String[] parts = line.substring(5).split(": ", 2);
        results.add(new Result(parts[0], false, parts.length > 1 ? parts[1] : "no reason given"));
      }
    }
    boolean allPassed = results.stream().allMatch(Result::passed);
    if (results.isEmpty() || (ended.code() == 0) != allPassed) {
      results.add(new Result("the program ends well", false, "exit code " + ended.code()));
    }
    return new Results(reported, List.copyOf(results), ended.output());
  }
}
