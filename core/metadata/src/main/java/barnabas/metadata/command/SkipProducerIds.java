package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.schema.ProducerIdsTaken;
import java.util.List;

/// Makes all new producer ids higher than one that another cluster has allocated.
///
/// Brokers hold blocks of lower ids. They drop a block once it is [#isRetired], so the next id
/// advances by more than that distance.
public record SkipProducerIds(long usedId) implements Command.WithVerdict {
  private static final long RETIRED_DISTANCE = 1_000_000;

  /// Whether an id is no longer given to producers.
  public static boolean isRetired(ClusterImage image, long id) {
    return id < image.nextProducerId() - RETIRED_DISTANCE;
  }

  @Override
  public Decision<Verdict> decide(Situation situation) {
    return isRetired(situation.image(), usedId)
        ? Decision.nothing(Verdict.NONE)
        : new Decision<>(
            List.of(new ProducerIdsTaken(usedId + 2 * RETIRED_DISTANCE, -1, -1)), Verdict.NONE);
  }

  @Override
  public boolean repeatable() {
    return true;
  }
}
