package barnabas.tools.transfer;

import barnabas.admin.text.Progress;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.Report;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Prints what the library reports. Thread-safe.
public final class TerminalReport implements Report {
  private final Terminal terminal;
  private final String command;
  private final Set<String> printed = ConcurrentHashMap.newKeySet();

  /// @param command begins each note
  public TerminalReport(Terminal terminal, String command) {
    this.terminal = terminal;
    this.command = command;
  }

  @Override
  public void note(String line) {
    if (printed.add(line)) {
      terminal.message(command + ": " + line);
    }
  }

  @Override
  public void result(String line) {
    terminal.println(line);
    terminal.out().flush();
  }

  @Override
  public Progress progress() {
    return terminal.progress();
  }

  @Override
  public String explain(Cause cause, String fact) {
    return Remedies.explain(cause, fact);
  }

  /// While the result is open, Ctrl-C says what a command that fills topics leaves behind.
  public ShutdownHook onInterruption() {
    return new ShutdownHook(() -> note(Cause.INTERRUPTED, "interrupted"));
  }
}
