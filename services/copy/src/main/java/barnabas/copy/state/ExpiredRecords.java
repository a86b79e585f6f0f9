package barnabas.copy.state;

import barnabas.admin.records.Retention;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.Report;
import barnabas.metadata.config.InternalTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The decision on copied records that their topics' retention would delete at once.
public record ExpiredRecords(boolean keeps, boolean allows) {

  /// The config with which a topic keeps them.
  public static final Map<String, String> KEEPING = Map.of(Retention.MS, "-1");

  /// The topics that must get [#KEEPING].
  ///
  /// @param hasExpired whether retention would delete records of a topic at once
  /// @throws ToolFailure if there is such a topic, and no option decides
  public List<String> topicsToKeep(
      Collection<String> topics, Predicate<String> hasExpired, Report report) {

    List<String> expired =
        topics.stream()
            .filter(name -> !allows && !InternalTopic.isOfService(name) && hasExpired.test(name))
            .toList();
    if (!expired.isEmpty() && !keeps) {
      throw Cause.EXPIRED_RECORDS.failure(
          "retention would at once delete old records of %s", Names.list(expired));
    } else if (!expired.isEmpty()) {
      report.note(
          "to keep their old records, these topics get retention.ms=-1: " + Names.list(expired));
    }
    return expired;
  }
}
