package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.ImplicitHoldSet;
import barnabas.wire.Uuid;
import java.util.List;

/// Adds queues and SQL queries to the holds of topics, or removes them. A change for a topic that
/// is gone is ignored.
public record SetImplicitHolds(List<Change> changes) implements Command.WithVerdict {
  /// @param holds whether the group has a position in the topic
  public record Change(Uuid topicId, String groupId, boolean holds) {}

  @Override
  public Decision<Verdict> decide(Situation situation) {
    ClusterImage image = situation.image();
    Verdict verdict = Features.check(image, Features.LEADER_HOLDS_LEVEL, "A hold without a config");
    if (verdict.refused()) {
      return Decision.nothing(verdict);
    }
    List<Event> events =
        changes.stream()
            .filter(each -> image.topic(each.topicId) != null)
            .filter(
                each -> image.implicitHolds().of(each.topicId).contains(each.groupId) != each.holds)
            .<Event>map(each -> new ImplicitHoldSet(each.topicId, each.groupId, !each.holds))
            .toList();
    return new Decision<>(events, Verdict.NONE);
  }

  @Override
  public boolean repeatable() {
    return true;
  }
}
