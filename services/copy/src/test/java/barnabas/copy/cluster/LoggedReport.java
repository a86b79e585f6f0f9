package barnabas.copy.cluster;

import barnabas.admin.text.Progress;
import java.io.PrintStream;

/// Writes all that the library reports to a test's log.
public record LoggedReport(PrintStream log) implements Report {
  @Override
  public void note(String line) {
    log.println(line);
  }

  @Override
  public void result(String line) {
    log.println(line);
  }

  @Override
  public Progress progress() {
    return new Progress(log, false, () -> 0);
  }

  @Override
  public String explain(Cause cause, String fact) {
    return fact + "; " + cause;
  }
}
