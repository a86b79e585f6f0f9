package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Proves that the Helm chart's rule file has exactly the alerts of the manual, which is their only
/// source. With the variable `WRITE_ALERTS` set, it writes that file.
class AlertRulesTest {
  private static final Path PAGE = Sources.ROOT.resolve("docs/operate/monitoring.md");
  private static final Path RULES =
      Sources.ROOT.resolve("packaging/helm/barnabas/files/alerts.yaml");
  private static final Pattern TABLE =
      Pattern.compile("(?m)^\\| alert \\|.*\\n.*\\n((?:\\|.*\\n)+)");
  private static final Pattern ROW =
      Pattern.compile("\\| (\\w+) \\| (critical|warning) \\| (.+?) \\| (.+) \\|");
  private static final Pattern CONDITION = Pattern.compile("`([^`]+)`(?: for (\\d+) m)?");
  private static final Pattern RULES_IN_FULL = Pattern.compile("(?s)```yaml\\n(- record:.*?)```");
  private static final String HEAD =
      """
      # Prometheus rules, generated from docs/operate/monitoring.md. Change that page, and run:
      #   WRITE_ALERTS=1 ./check rules AlertRulesTest
      groups:
        - name: barnabas
          rules:
      """;

  @Test
  void theRuleFileHasTheAlertsOfTheManual() throws IOException {
    String page = Sources.read(PAGE);
    var rules = new StringBuilder(HEAD);
    for (MatchResult table : TABLE.matcher(page).results().toList()) {
      table.group(1).lines().forEach(row -> rules.append(rule(row, page).indent(6)));
    }

    if (System.getenv("WRITE_ALERTS") != null) {
      Files.writeString(RULES, rules);
    }

    assertThat(Sources.read(RULES)).as(HEAD).isEqualTo(rules.toString()).contains("- alert: ");
  }

  private static String rule(String line, String page) {
    Matcher row = ROW.matcher(line);
    assertThat(row.matches()).as(line).isTrue();
    String name = "Barnabas" + row.group(1);
    String description = row.group(4).replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1");
    return condition(name, row.group(3), page)
        + "  labels:\n    severity: %s\n".formatted(row.group(2))
        + "  annotations:\n    description: %s\n".formatted(quoted(description.replace("./", "")));
  }

  /// A condition that does not fit in a table is in a block of YAML, which ends with its alert.
  private static String condition(String name, String cell, String page) {
    Matcher condition = CONDITION.matcher(cell);
    if (condition.matches()) {
      return "- alert: %s\n  expr: %s\n".formatted(name, quoted(condition.group(1)))
          + (condition.group(2) == null ? "" : "  for: %sm\n".formatted(condition.group(2)));
    }
    return RULES_IN_FULL
        .matcher(page)
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains("- alert: " + name + "\n"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no condition for " + name));
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }
}
