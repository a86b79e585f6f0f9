package barnabas.tools.security;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.client.ClientSettings;
import barnabas.tools.connection.ClientProperties;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Passwords;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options for setting a user's password.
final class NewPassword {

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "A file with the password (default: ask for it, or read standard input).")
  @Nullable Path file;

  @Option(
      names = "--generate",
      description = "Make a random password. It is printed, unless --write-config is given.")
  boolean generate;

  @Option(
      names = "--write-config",
      paramLabel = "FILE",
      description = "Write the user's client properties, with the password, into this file.")
  @Nullable Path config;

  @Option(
      names = "--iterations",
      paramLabel = "N",
      description = "How often the password is hashed: 4096 to 16384 (default: 8192).")
  int iterations = Scram.ITERATIONS_DEFAULT;

  /// Checks for predictable failures before anything is changed.
  void check(ConnectionOptions connecting, String user) {
    if (generate && file != null) {
      throw ToolFailure.usage("--generate, --password-file: give one of them");
    }
    if (iterations < Scram.ITERATIONS_MIN || iterations > Scram.ITERATIONS_MAX) {
      throw ToolFailure.usage(
          "--iterations: give " + Scram.ITERATIONS_MIN + " to " + Scram.ITERATIONS_MAX);
    }
    if (config != null
        && !connecting
            .settings(Map.of(), ClientSettings::of, _ -> List.of())
            .protocol()
            .hasSasl()) {
      throw ToolFailure.usage("--write-config: this command must itself use a listener with SASL");
    }
    if (config != null && Files.exists(config) && !Files.isRegularFile(config, NOFOLLOW_LINKS)) {
      throw new ToolFailure("--write-config: " + config + " is not a regular file");
    }
    if (config != null && Files.exists(config) && !ClientProperties.mayReplace(config, user)) {
      throw new ToolFailure(
          "--write-config: %s exists, and is not the file of %s; remove it, or name another"
              .formatted(config, user));
    }
  }

  Secret obtain(Terminal terminal, String user) throws IOException {
    if (generate) {
      return Passwords.generate();
    }
    return file == null ? Passwords.ask(terminal, user) : Passwords.read(file);
  }
}
