package barnabas.copy.cluster;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.InternalTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Selects topics by name; `*` stands for any text. Thread-safe.
public final class TopicSelection {

  private final List<String> included;
  private final List<String> excluded;
  private final Map<String, Pattern> compiled = new ConcurrentHashMap<>();

  /// @param included empty for all topics
  public TopicSelection(List<String> included, List<String> excluded) {
    this.included = included;
    this.excluded = excluded;
  }

  /// Whether single topics were named, rather than the whole cluster.
  public boolean namesTopics() {
    return !included.isEmpty();
  }

  /// The options as a user would give them; empty for all topics.
  public String text() {
    return (option("--topics", included) + option("--exclude", excluded)).strip();
  }

  /// The reverse of [#text].
  public static TopicSelection parse(String text) {
    return new TopicSelection(patterns("--topics", text), patterns("--exclude", text));
  }

  private static List<String> patterns(String option, String text) {
    Matcher found = Pattern.compile("(?:^| )" + option + " (.*?)(?= --exclude |$)").matcher(text);
    return found.find() ? List.of(found.group(1).split(",", -1)) : List.of();
  }

  private static String option(String name, List<String> patterns) {
    return patterns.isEmpty()
        ? ""
        : patterns.stream()
            .map(String::strip)
            .sorted()
            .collect(Collectors.joining(",", " " + name + " ", ""));
  }

  public boolean has(String topic) {
    return (included.isEmpty() || included.stream().anyMatch(each -> matches(each, topic)))
        && !excludes(topic);
  }

  /// Whether a topic is selected, or has the schemas of the selected ones.
  public boolean needs(String topic) {
    return has(topic) || (topic.equals(InternalTopic.SCHEMAS) && !excludes(topic));
  }

  private boolean excludes(String topic) {
    return excluded.stream().anyMatch(each -> matches(each, topic));
  }

  /// @param where such as `the source`
  /// @throws ToolFailure if a name or pattern selects none of these topics
  public void requireFound(Collection<String> topics, String where) {
    for (String pattern : included) {
      if (topics.stream().noneMatch(topic -> matches(pattern, topic))) {
        throw new ToolFailure("%s has no topic %s".formatted(where, pattern.strip()));
      }
    }
  }

  private boolean matches(String pattern, String topic) {
    return compiled.computeIfAbsent(pattern, TopicSelection::compile).matcher(topic).matches();
  }

  private static Pattern compile(String pattern) {
    return Pattern.compile(Pattern.quote(pattern.strip()).replace("*", "\\E.*\\Q"));
  }
}
