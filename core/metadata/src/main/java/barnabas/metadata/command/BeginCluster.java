package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.schema.ClusterCreated;
import barnabas.metadata.schema.Event;
import java.util.ArrayList;
import java.util.List;

/// Bootstraps a new cluster, or raises [Features#BARNABAS_VERSION] of a cluster that an earlier
/// release created on a single node. It finalizes the highest levels that the requester supports.
public record BeginCluster(String clusterId) implements Command.WithVerdict {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    if (!situation.image().clusterId().isEmpty()) {
      return raise(situation.image(), Features.highestLevel(situation.requester().features()));
    }
    List<Event> events = new ArrayList<>();
    events.add(new ClusterCreated(clusterId));
    events.addAll(Features.ofNewCluster(situation.requester().features()));
    return new Decision<>(events, Verdict.NONE);
  }

  private static Decision<Verdict> raise(ClusterImage image, short level) {
    if (Features.reached(image, level)) {
      return Decision.nothing(Verdict.NONE);
    }
    return new Decision<>(
        Features.set(image, Features.BARNABAS_VERSION, level),
        Verdict.NONE,
        List.of(
            Note.info(
                "%s is raised to %d, since the data is that of a single node"
                    .formatted(Features.BARNABAS_VERSION, level))));
  }

  @Override
  public boolean urgent() {
    return true;
  }
}
