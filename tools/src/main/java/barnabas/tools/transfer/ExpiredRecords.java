package barnabas.tools.transfer;

import barnabas.admin.records.Retention;
import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.InternalTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/// The options that decide on copied records that their topics' retention would delete at once.
public final class ExpiredRecords {

  /// The config with which a topic keeps them.
  public static final Map<String, String> KEEPING = Map.of(Retention.MS, "-1");

  @Option(
      names = "--keep-expired",
      description = "Set retention.ms=-1 for topics that have records beyond their retention.")
  boolean keeps;

  @Option(names = "--allow-expired", description = "Let retention delete such records.")
  boolean allows;

  /// The topics that must get [#KEEPING].
  ///
  /// @param hasExpired whether retention would delete records of a topic at once
  /// @throws ToolFailure if there is such a topic, and no option decides
  public List<String> topicsToKeep(
      Collection<String> topics, Predicate<String> hasExpired, Notes notes) {
    if (keeps && allows) {
      throw ToolFailure.usage("--keep-expired, --allow-expired: give one of them");
    }
    List<String> expired =
        topics.stream()
            .filter(name -> !allows && !InternalTopic.isOfService(name) && hasExpired.test(name))
            .toList();
    if (!expired.isEmpty() && !keeps) {
      throw new ToolFailure(
          "retention would at once delete old records of %s; --keep-expired sets retention.ms=-1 there, and --allow-expired accepts the loss"
              .formatted(Notes.list(expired)));
    } else if (!expired.isEmpty()) {
      notes.add(
          "to keep their old records, these topics get retention.ms=-1: " + Notes.list(expired));
    }
    return expired;
  }
}
