package barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests that docs/reference/configuration-keys.md matches the catalogue of keys. Run with
/// `-Dconfig.write=true` to regenerate the page.
class ConfigDocTest {
  private static final Path ROOT = root();
  private static final Path PAGE = ROOT.resolve("docs/reference/configuration-keys.md");
  private static final Path CATALOGUE =
      ROOT.resolve("core/metadata/src/main/resources/barnabas/metadata/config/config.keys");

  private record Key(
      String kind,
      String name,
      String type,
      String usual,
      String valid,
      String scope,
      String state,
      String message) {

    static Key of(String line) {
      String[] parts = line.split("\\|", -1);
      return new Key(
          parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], parts[6], parts[7]);
    }

    boolean is(String wantedKind, String wantedState) {
      return kind.equals(wantedKind) && state.equals(wantedState);
    }

    /// Whether it only gives topics or groups their default, as their rows say.
    boolean isDefault() {
      return message.matches("default of \\S+ for (topics|groups)");
    }

    /// The hidden keys that change while a broker runs are state, which only commands write.
    boolean hasRow() {
      boolean isState = kind.equals("broker") && !scope.equals("fixed");
      return !isDefault() && (state.equals("served") || (state.equals("hidden") && !isState));
    }

    String row() {
      return "| `%s` | %s | %s | %s | %s | %s |\n"
          .formatted(name, type, code(usual.equals("-") ? "" : usual), allowed(), reach(), message);
    }

    private String allowed() {
      return valid.isEmpty() ? "" : code(valid.replaceAll("^i:|[{}]", ""));
    }

    private String reach() {
      if (kind.equals("broker")) {
        return switch (scope) {
          case "fixed" -> "at start";
          case "broker" -> "while running, per broker";
          default -> "while running";
        };
      }
      return scope.isEmpty() ? "" : code(scope.replaceAll("\\*\\d+", ""));
    }

    private static String code(String text) {
      return text.isEmpty()
          ? ""
          : List.of(text.split("[ ,]")).stream()
              .map(part -> "`" + part + "`")
              .collect(Collectors.joining(" "));
    }
  }

  @Test
  void thePageSaysWhatTheCatalogueSays() throws IOException {
    String page = page(keys());

    if (Boolean.getBoolean("config.write")) {
      Files.writeString(PAGE, page);
    }

    assertThat(PAGE).hasContent(page);
  }

  @Test
  void everyServedKeySaysWhatItDoes() throws IOException {
    assertThat(keys())
        .filteredOn(key -> key.state.matches("served|hidden"))
        .allSatisfy(key -> assertThat(key.message).as(key.name).isNotBlank());
  }

  private static String page(List<Key> keys) {
    var page =
        new StringBuilder(
            """
            # Configuration keys

            [Configuration](configuration.md) says how to set them. Sizes are in bytes. A test writes this page from
            `core/metadata/src/main/resources/barnabas/metadata/config/config.keys`.

            ## Topics

            The broker keys set the default for all topics. They have the same type and range, and most can be changed
            while the broker runs.

            | key | type | default | valid | broker key | meaning |
            |---|---|---|---|---|---|
            """);
    rows(page, keys, "topic");
    page.append(
        """

        ## Groups

        | key | type | default | valid | broker key | meaning |
        |---|---|---|---|---|---|
        """);
    rows(page, keys, "group");
    page.append(
        """

        ## Subscriptions to client metrics

        | key | type | default | valid | broker key | meaning |
        |---|---|---|---|---|---|
        """);
    rows(page, keys, "client_metrics");
    page.append(
        """

        ## Brokers

        | key | type | default | valid | changed | meaning |
        |---|---|---|---|---|---|
        """);
    rows(page, keys, "broker");
    names(
        page,
        keys,
        "accepted",
        "## Accepted without effect",
        "They cause no warning, so that settings for Apache Kafka work here.");
    names(
        page, keys, "known", "## Not supported yet", "Setting one causes a warning at the start.");
    return page.toString();
  }

  private static void rows(StringBuilder page, List<Key> keys, String kind) {
    keys.stream()
        .filter(key -> key.kind.equals(kind) && key.hasRow())
        .forEach(key -> page.append(key.row()));
  }

  private static void names(
      StringBuilder page, List<Key> keys, String state, String title, String message) {
    page.append('\n').append(title).append("\n\n").append(message).append("\n");
    for (String kind : List.of("topic", "broker")) {
      String names =
          keys.stream()
              .filter(key -> key.is(kind, state))
              .map(key -> "`" + key.name + "`")
              .collect(Collectors.joining(", "));
      if (!names.isEmpty()) {
        page.append("\nFor %ss: %s.\n".formatted(kind, names));
      }
    }
  }

  private static List<Key> keys() throws IOException {
    return Files.readAllLines(CATALOGUE).stream()
        .filter(line -> !line.startsWith("#") && !line.isBlank())
        .map(Key::of)
        .toList();
  }

  private static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("core/metadata/src/main"))) {
      folder = folder.getParent();
    }
    return folder;
  }
}
