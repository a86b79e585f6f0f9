package barnabas.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The entry points that Jazzer calls.
public final class JazzerEntry {
  private static @Nullable Target target;

  private JazzerEntry() {}

  /// Writes the seeds, and runs them before time is measured: instrumenting classes is slow.
  ///
  /// @param arguments the target's name, and the folder of its corpus
  public static void fuzzerInitialize(String[] arguments)
      throws ReflectiveOperationException, IOException {
    target = Targets.valueOf(arguments[0]).load();
    int number = 0;
    for (byte[] seed : target.seeds()) {
      Files.write(Path.of(arguments[1], "seed-" + number++), seed);
      target.run(seed);
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    Objects.requireNonNull(target).run(input);
  }
}
