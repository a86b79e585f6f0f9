package barnabas.tools.transfer;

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

  /// The first names, and how many more there are.
  public static String list(Collection<?> names) {
    int shown = 5;
    String first =
        names.stream().limit(shown).map(String::valueOf).collect(Collectors.joining(", "));
    return names.size() > shown ? first + " and " + (names.size() - shown) + " more" : first;
  }
}
