package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The options that select topics by name.
public final class TopicSelection {
  @Option(
      names = {"--topics", "--topic"},
      split = ",",
      paramLabel = "NAME",
      description = "Only these topics, separated by commas; * stands for any text.")
  List<String> included = new ArrayList<>();

  @Option(
      names = "--exclude",
      split = ",",
      paramLabel = "NAME",
      description = "Not these topics; * stands for any text.")
  List<String> excluded = new ArrayList<>();

  private final Map<String, Pattern> compiled = new ConcurrentHashMap<>();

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
    var selection = new TopicSelection();
    return text.isEmpty()
        ? selection
        : CommandLine.populateCommand(
            selection,
            text.replaceAll("(?<!\\S)(--topics|--exclude) ", "$1=").split(" (?=--)", -1));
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
    return has(topic) || (topic.equals(TargetTopics.SCHEMAS) && !excludes(topic));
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
