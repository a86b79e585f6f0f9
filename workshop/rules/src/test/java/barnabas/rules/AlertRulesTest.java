package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Proves that the alerts in the Helm chart's rule file are complete, and agree with the manual.
class AlertRulesTest {
  private final String page = Sources.read(Sources.ROOT.resolve("docs/operate/monitoring.md"));
  private final String rules =
      Sources.read(Sources.ROOT.resolve("packaging/helm/barnabas/files/alerts.yaml"));
  private final List<String> alerts = find("(?s)- alert: (.*?)(?=- alert: |\\z)", rules);

  @Test
  void everyAlertHasAConditionASeverityAndADescription() {
    String complete =
        "(?s)Barnabas\\w+\\s+expr: .+severity: (critical|warning)\\s.+description: '.+";

    assertThat(alerts).isNotEmpty().allMatch(alert -> alert.matches(complete));
  }

  @Test
  void theManualListsTheCriticalAlertsAndNamesNoUnknownOne() {
    List<String> critical =
        alerts.stream()
            .filter(alert -> alert.contains("severity: critical"))
            .flatMap(alert -> alert.lines().limit(1))
            .toList();

    assertThat(find("[|,] (Barnabas\\w+)", page)).hasSameElementsAs(critical);
    assertThat(find("(Barnabas\\w+)", page)).isSubsetOf(find("- alert: (\\w+)", rules));
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
