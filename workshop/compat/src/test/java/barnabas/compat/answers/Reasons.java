package barnabas.compat.answers;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Why answers differ: the reasons of [ReasonTable], and whether each is needed.
final class Reasons {
  private static final Map<String, Pattern> COMPILED = new ConcurrentHashMap<>();

  /// What differs for a reason. In each part `*` stands for anything, and ` or ` stands between
  /// alternatives.
  ///
  /// @param question the script and its question
  /// @param kafka what Apache Kafka answers
  /// @param barnabas what Barnabas answers
  private record Expected(
      String why, String api, String question, String field, String kafka, String barnabas) {

    boolean explains(Difference difference) {
      return matches(api, difference.api().protocolName())
          && matches(question, difference.question())
          && matches(field, difference.field())
          && matches(kafka, difference.kafka())
          && matches(barnabas, difference.barnabas());
    }

    private static boolean matches(String patterns, String text) {
      return COMPILED.computeIfAbsent(patterns, Expected::compile).matcher(text).matches();
    }

    private static Pattern compile(String patterns) {
      return Pattern.compile(
          Stream.of(patterns.split(" or "))
              .map(pattern -> Pattern.quote(pattern).replace("*", "\\E.*\\Q"))
              .collect(Collectors.joining("|")));
    }
  }

  private final List<Expected> all = new ArrayList<>();
  private final Set<Expected> used = new LinkedHashSet<>();

  /// @param table reasons, each above the indented lines that say what differs for it
  Reasons(String table) {
    String why = "";
    for (String line : table.lines().filter(line -> !line.isBlank()).toList()) {
      if (!line.startsWith(" ")) {
        why = line;
        continue;
      }
      String[] parts = line.strip().split(" *\\| *", -1);
      all.add(new Expected(why, parts[0], parts[1], parts[2], parts[3], parts[4]));
    }
  }

  /// The differences without a reason, in words.
  List<String> unexplained(Map<Difference, List<Short>> differences) {
    var left = new ArrayList<String>();
    differences.forEach(
        (difference, versions) -> {
          List<Expected> reasons = all.stream().filter(each -> each.explains(difference)).toList();
          used.addAll(reasons);
          if (reasons.isEmpty()) {
            left.add(
                "%s %s | %s | %s | %s | %s"
                    .formatted(
                        difference.api().protocolName(),
                        versions,
                        difference.question(),
                        difference.field(),
                        difference.kafka(),
                        difference.barnabas()));
          }
        });
    return left;
  }

  /// What was expected to differ and does not.
  List<String> idle() {
    return all.stream().filter(each -> !used.contains(each)).map(Expected::toString).toList();
  }
}
