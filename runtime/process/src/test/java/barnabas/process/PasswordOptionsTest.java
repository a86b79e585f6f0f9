package barnabas.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordOptionsTest {
  private static final String STORE = "javax.net.ssl.trustStore";
  private static final String PASSWORD = STORE + "Password";

  @TempDir Path folder;
  private final Properties properties = new Properties();

  @Test
  void aChildGetsThePasswordButNotOnItsCommandLine() throws Exception {
    System.setProperty(PASSWORD, "hunter 2");
    try {
      var builder =
          new ProcessBuilder(
              JavaCommands.command(
                  List.of("-XX:TieredStopAtLevel=1"),
                  System.getProperty("java.class.path"),
                  Child.class.getName()));
      Path output = folder.resolve("output");

      new PipedProcess(builder.redirectError(output.toFile()), 1).handle().onExit().join();

      assertThat(output).content().contains("got hunter 2");
      assertThat(builder.command().toString()).doesNotContain("hunter");
    } finally {
      System.clearProperty(PASSWORD);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-D%s=a=$b",
        "-Dc=d\n-D%s='a=$b' -De=f\r",
        "\"-Dc=d -D%s=a=$b\"",
        "\"-Dc=d\" \"-D%s=a=$b\""
      })
  void quotesAreRemoved(String options) {
    PasswordOptions.apply(Map.of("KAFKA_OPTS", options.formatted(PASSWORD)), properties);

    assertThat(properties).isEqualTo(Map.of(PASSWORD, "a=$b"));
  }

  @Test
  void anotherStoreDoesNotGetThePassword() {
    var variables = Map.of("KAFKA_OPTS", "-D%s=broker.p12 -D%s=a".formatted(STORE, PASSWORD));
    properties.put(STORE, "own.jks");
    PasswordOptions.apply(variables, properties);
    assertThat(properties).doesNotContainKey(PASSWORD);

    properties.put(STORE, "broker.p12");
    PasswordOptions.apply(variables, properties);

    assertThat(properties).containsEntry(PASSWORD, "a");
  }

  /// Begins as the broker's child processes do.
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) {
      PasswordOptions.apply();
      System.err.println("got " + System.getProperty(PASSWORD));
    }
  }
}
