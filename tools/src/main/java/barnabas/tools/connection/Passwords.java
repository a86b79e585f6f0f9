package barnabas.tools.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.Secret;
import barnabas.process.text.SecretKeys;
import barnabas.process.text.Utf8Input;
import barnabas.tools.output.Terminal;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;

/// Reads, prompts for and generates passwords. They are never accepted as arguments, which other
/// users of the machine can see.
public final class Passwords {

  private static final int BYTES_MAX = 1_024;

  /// 142 bits, in characters that need no quotes anywhere.
  private static final int GENERATED_LENGTH = 24;

  private static final String ALPHABET =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

  public static Secret generate() {
    var text = new StringBuilder();
    new SecureRandom()
        .ints(GENERATED_LENGTH, 0, ALPHABET.length())
        .forEach(index -> text.append(ALPHABET.charAt(index)));
    return Secret.of(text.toString());
  }

  public static Secret read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in);
    }
  }

  /// Prompts on the console, or reads standard input.
  public static Secret ask(Terminal terminal, String user) throws IOException {
    if (!terminal.screens().in()) {
      return read(terminal.in());
    }
    Console console = System.console();
    if (console == null) {
      throw ToolFailure.usage("typing can't be hidden here; give --password-file or --generate");
    }
    char[] typed = console.readPassword("password for %s: ", user);
    if (typed != null && !Arrays.equals(typed, console.readPassword("once more: "))) {
      throw new ToolFailure("the two passwords differ");
    }
    return checked(typed == null ? "" : new String(typed));
  }

  /// @throws ToolFailure if this setting of `-X` has a secret
  static void refuseAsArgument(String key, String value) {
    if (SecretKeys.revealsSecret(key, value)) {
      throw ToolFailure.usage(
          "-X "
              + key
              + ": others can see arguments; put secrets into --command-config FILE, or refer to"
              + " them as ${env:VARIABLE}");
    }
  }

  private static Secret read(InputStream in) throws IOException {
    byte[] bytes = new Utf8Input(in, true).readNBytes(BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw new ToolFailure("a password has at most " + BYTES_MAX + " bytes");
    }
    return checked(new String(bytes, UTF_8).replaceFirst("[\r\n]+\\z", ""));
  }

  private static Secret checked(String text) {
    if (text.isEmpty()) {
      throw new ToolFailure("the password is empty");
    }
    if (text.chars().anyMatch(letter -> Character.isISOControl(letter) || letter == '\uFFFD')) {
      throw new ToolFailure("a password is one line of UTF-8 without control characters");
    }
    return Secret.of(text);
  }

  private Passwords() {}
}
