package barnabas.tools.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/// The option of a command that refuses to lose or repeat records.
public final class ForceOption {

  @Option(
      names = "--force",
      description = "Do it although records are lost, or other readers are harmed.")
  boolean isGiven;

  /// Refuses a change that has reasons against it. A preview only prints them.
  public void check(Terminal terminal, boolean isPreview, Supplier<List<String>> reasons) {
    if (isGiven && !isPreview) {
      return;
    }
    List<String> found = reasons.get();
    if (isPreview) {
      found.forEach(line -> terminal.message(isGiven ? line : line + "; that needs --force"));
    } else if (!found.isEmpty()) {
      throw new ToolFailure(
          "nothing was changed: %s; --force does it anyway".formatted(String.join("; ", found)));
    }
  }
}
