package barnabas.queue;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Prints the results of a run as they arrive, and appends them to the files from which
/// `workshop/tests.sh` makes its report. Thread-safe.
///
/// | file | each line |
/// |---|---|
/// | `classes` | seconds, CPU seconds, number of tests, class, module |
/// | `skipped` | test, a colon, the reason |
/// | `MODULE.out` | what the module's tests have printed, and the stack traces of failures |
final class Results {
  private final Path folder;
  private final PrintStream console;
  private int tests;
  private int failures;

  Results(Path folder, PrintStream console) {
    this.folder = folder;
    this.console = console;
  }

  synchronized void add(TestModule module, Event event) throws IOException {
    switch (event.kind()) {
      case FAILED -> {
        failures++;
        console.printf("FAILED %s %s%n", event.test(), event.detail());
        console.println("  the stack trace is in " + folder.resolve(outputName(module)));
      }
      case SKIPPED -> append("skipped", event.test() + ": " + event.detail());
      case CLASS_ENDED -> {
        String[] figures = event.detail().split(" ", 3);
        tests += Integer.parseInt(figures[2]);
        console.printf("%7s s %5s tests  %s%n", figures[0], figures[2], event.test());
        append("classes", String.join(" ", event.detail(), event.test(), module.name()));
      }
      case JOB_ENDED -> {}
    }
  }

  synchronized void output(TestModule module, String line) throws IOException {
    append(outputName(module), line);
  }

  /// Prints the totals, and returns whether the run has passed. A run without any test fails, since
  /// its selection was probably mistyped.
  synchronized boolean finish() {
    console.printf("%d tests have run; failures: %d%n", tests, failures);
    if (tests == 0 && failures == 0) {
      console.println("FAILED because no test has the given name and tags");
    }
    return failures == 0 && tests > 0;
  }

  private static String outputName(TestModule module) {
    return module.name().replace('/', '-') + ".out";
  }

  private void append(String file, String line) throws IOException {
    Files.writeString(folder.resolve(file), line + "\n", CREATE, APPEND);
  }
}
