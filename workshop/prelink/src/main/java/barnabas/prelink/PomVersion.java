package barnabas.prelink;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Prints an artifact's POM with another version. Its arguments are that version and the POM.
public final class PomVersion {
  private PomVersion() {}

  public static void main(String[] arguments) throws IOException {
    System.out.writeBytes(
        Files.readString(Path.of(arguments[1]))
            .replace("${project.version}", arguments[0])
            .getBytes(UTF_8));
    System.out.flush();
  }
}
