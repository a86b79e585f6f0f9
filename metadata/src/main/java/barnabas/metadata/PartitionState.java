package barnabas.metadata;

import java.util.List;

/// One partition of a topic, as the cluster has agreed on it.
///
/// @param replicas broker ids, the preferred leader first
/// @param isr the in-sync replicas, in the order of `replicas`
/// @param leader the leading broker, or [#NO_LEADER]
/// @param leaderEpoch grows whenever leadership is taken anew
/// @param partitionEpoch grows with every change
/// @param elr eligible leader replicas outside the ISR (KIP-966)
/// @param lastKnownElr replicas that would be eligible, but may lack their newest records
/// @param adding replicas that were added, and have not been in sync yet
/// @param lost replicas that lost their log, and have not been in sync since
/// @param uncleanEpoch the last leader epoch whose leader was elected from outside ISR and ELR, or
///   -1
public record PartitionState(
    List<Integer> replicas,
    List<Integer> isr,
    int leader,
    int leaderEpoch,
    int partitionEpoch,
    List<Integer> elr,
    List<Integer> lastKnownElr,
    List<Integer> adding,
    List<Integer> lost,
    int uncleanEpoch) {

  /// Nobody leads.
  public static final int NO_LEADER = -1;

  public PartitionState {
    replicas = List.copyOf(replicas);
    isr = List.copyOf(isr);
    elr = List.copyOf(elr);
    lastKnownElr = List.copyOf(lastKnownElr);
    adding = List.copyOf(adding);
    lost = List.copyOf(lost);
  }

  /// A partition without added or lost replicas, and without an unclean election.
  public PartitionState(
      List<Integer> replicas,
      List<Integer> isr,
      int leader,
      int leaderEpoch,
      int partitionEpoch,
      List<Integer> elr,
      List<Integer> lastKnownElr) {
    this(
        replicas,
        isr,
        leader,
        leaderEpoch,
        partitionEpoch,
        elr,
        lastKnownElr,
        List.of(),
        List.of(),
        -1);
  }

  /// The same, led by a broker of its ISR in the next epoch.
  PartitionState ledAnewBy(int broker) {
    return new PartitionState(
        replicas,
        isr,
        broker,
        Math.addExact(leaderEpoch, 1),
        partitionEpoch + 1,
        elr,
        lastKnownElr,
        adding,
        lost,
        uncleanEpoch);
  }

  /// Whether the leader was elected although it may lack committed records.
  public boolean unclean() {
    return uncleanEpoch == leaderEpoch;
  }

  /// Whether nobody leads.
  public boolean leaderless() {
    return leader == NO_LEADER;
  }
}
