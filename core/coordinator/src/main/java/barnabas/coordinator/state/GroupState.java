package barnabas.coordinator.state;

/// The state of a group, with Kafka's names.
public enum GroupState {
  /// No members; perhaps offsets.
  EMPTY("Empty"),
  /// Waits for its members to join.
  PREPARING_REBALANCE("PreparingRebalance"),
  /// Its members are known; waits for the leader to assign.
  COMPLETING_REBALANCE("CompletingRebalance"),
  /// Streams groups only: topics are missing, or have the wrong partition counts.
  NOT_READY("NotReady"),
  /// Consumer and streams groups only: the assignor has yet to run.
  ASSIGNING("Assigning"),
  /// Consumer and streams groups only: members are reconciling with their target assignments.
  RECONCILING("Reconciling"),
  /// Every member has its assignment.
  STABLE("Stable"),
  /// There is no such group.
  DEAD("Dead");

  public final String kafkaName;

  GroupState(String kafkaName) {
    this.kafkaName = kafkaName;
  }
}
