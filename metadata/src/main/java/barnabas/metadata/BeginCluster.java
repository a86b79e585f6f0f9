package barnabas.metadata;

import java.util.ArrayList;
import java.util.List;

/// Begins the cluster, if it has not begun, or raises one that an earlier release began to level 1
/// of [Features#BARNABAS_VERSION]. Every release that can join a cluster knows that level.
record BeginCluster(String clusterId) implements Command<Verdict> {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    if (!situation.image().clusterId().isEmpty()) {
      return raise(situation.image());
    }
    List<Event> events = new ArrayList<>();
    events.add(new ClusterCreated(clusterId, List.of()));
    events.addAll(Features.ofNewCluster());
    return new Decision<>(events, Verdict.NONE);
  }

  private static Decision<Verdict> raise(ClusterImage image) {
    if (Features.level(image, Features.BARNABAS_VERSION) > 0) {
      return Decision.nothing(Verdict.NONE);
    }
    return new Decision<>(
        List.of(new FeatureSet(Features.BARNABAS_VERSION, (short) 1, List.of())),
        Verdict.NONE,
        List.of(
            Note.info(
                Features.BARNABAS_VERSION + " is raised to 1, since a second node has come")));
  }

  @Override
  public boolean urgent() {
    return true;
  }

  @Override
  public Verdict refused(Verdict refusal) {
    return refusal;
  }
}
