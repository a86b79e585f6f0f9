package barnabas.tools.transfer;

import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Prints each distinct warning once. Thread-safe.
public final class Notes {
  private final Terminal terminal;
  private final String command;
  private final Set<String> printed = ConcurrentHashMap.newKeySet();

  public Notes(Terminal terminal, String command) {
    this.terminal = terminal;
    this.command = command;
  }

  public void add(String line) {
    if (printed.add(line)) {
      terminal.message(command + ": " + line);
    }
  }

  /// While the result is open, Ctrl-C says what a command that fills topics leaves behind.
  public ShutdownHook onInterruption() {
    return new ShutdownHook(
        () ->
            add(
                "interrupted; unfinished topics refuse producers. To go on, run the same command again"));
  }

  /// The first names, and how many more there are.
  public static String list(Collection<?> names) {
    int shown = 5;
    String first =
        names.stream().limit(shown).map(String::valueOf).collect(Collectors.joining(", "));
    return names.size() > shown ? first + " and " + (names.size() - shown) + " more" : first;
  }
}
