package barnabas.compat.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The paths of the checkout under test.
public final class Checkout {
  public static final Path ROOT = Path.of(System.getProperty("compat.root", "../.."));
  public static final Path TARGET = Path.of(System.getProperty("compat.target", "target"));
  public static final Path LAUNCHER = ROOT.resolve("barnabas");

  /// An empty folder in [#TARGET], which outlives the test.
  public static Path newFolder(String prefix) throws IOException {
    return Files.createTempDirectory(Files.createDirectories(TARGET).toAbsolutePath(), prefix);
  }

  private Checkout() {}
}
