package barnabas.sql.function;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/// Tests that the reference in docs/reference/sql-functions.md matches the function definitions.
/// Run with `-Dfunctions.write=true` to regenerate it. The text above the reference is maintained
/// manually.
class FunctionDocTest {
  private static final String REFERENCE = "## Reference\n";

  @Test
  void thePageSaysWhatTheDefinitionsSay() throws IOException {
    Path path = root().resolve("docs/reference/sql-functions.md");
    String old = Files.readString(path);
    String page = old.substring(0, old.indexOf(REFERENCE)) + reference();

    if (Boolean.getBoolean("functions.write")) {
      Files.writeString(path, page);
    }

    assertThat(Files.readString(path)).isEqualTo(page);
  }

  private static String reference() {
    var page = new StringBuilder(REFERENCE);
    for (String category :
        Functions.all().stream().map(Definition::category).distinct().sorted().toList()) {
      page.append("\n### ")
          .append(title(category))
          .append("\n\n| function | result |\n|---|---|\n");
      for (Definition each : Functions.all()) {
        if (each.category().equals(category)) {
          page.append(
              "| `%s` | %s |\n"
                  .formatted(String.join("`<br>`", each.signatures()), each.description()));
        }
      }
    }
    return page.toString();
  }

  private static String title(String category) {
    return category.equals("JSON") || category.equals("URL")
        ? category
        : category.charAt(0) + category.substring(1).toLowerCase(Locale.ROOT);
  }

  private static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("services/sql/core/src/main"))) {
      folder = requireNonNull(folder.getParent());
    }
    return folder;
  }
}
