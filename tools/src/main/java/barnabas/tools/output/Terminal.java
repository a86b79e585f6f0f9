package barnabas.tools.output;

import barnabas.admin.text.Progress;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A command's standard streams: results go to `out`, messages to `err`.
///
/// @param screens which streams are interactive
public record Terminal(InputStream in, ResultStream out, PrintStream err, Interactive screens) {

  public Terminal {
    err = new MessageStreams.Messages(err);
  }

  /// Non-interactive streams.
  public Terminal(InputStream in, OutputStream out, PrintStream err) {
    this(in, ResultStream.to(out), err, new Interactive(false, false, false));
  }

  /// Which streams are attached to a terminal.
  public record Interactive(boolean in, boolean out, boolean err) {

    /// As detected by the launcher, since Java cannot test each stream separately.
    static Interactive fromLauncher() {
      String digits = System.getProperty("barnabas.screens", "");
      return new Interactive(digits.contains("0"), digits.contains("1"), digits.contains("2"));
    }
  }

  /// A progress line, shown only if `err` is a terminal.
  public Progress progress() {
    return new Progress(err, screens.err(), System::nanoTime);
  }

  /// Prints a line of results.
  public void println(String line) {
    out.println(line);
  }

  /// Prints a line about a change, with the same facts as fields for `--json`.
  public void result(String line, Map<String, ?> fields) {
    out.println(line);
    out.addResult(fields);
  }

  /// Flushes the results after Ctrl-C, but waits only briefly for a reader that takes nothing.
  public void flushUnlessBlocked() {
    CompletableFuture.runAsync(out::flush, task -> Thread.ofPlatform().daemon().start(task))
        .completeOnTimeout(null, 2, TimeUnit.SECONDS)
        .join();
  }

  /// Prints a line to `err`.
  public void message(String line) {
    err.println(line);
  }

  /// Prints and flushes a line about a command's progress; to `err` if the results are JSON.
  public void report(boolean json, String line) {
    PrintStream stream = json ? err : out;
    stream.println(line);
    stream.flush();
  }

  /// The process's standard streams.
  public static Terminal standard() {
    var out = ResultStream.to(new FileOutputStream(FileDescriptor.out));
    return new Terminal(System.in, out, System.err, Interactive.fromLauncher());
  }
}
