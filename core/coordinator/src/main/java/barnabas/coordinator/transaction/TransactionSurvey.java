package barnabas.coordinator.transaction;

import java.util.List;

/// How the transactions of some coordinators stand, for metrics and warnings.
///
/// @param ids how many transactional ids they know
/// @param committed transactions since the process started
/// @param aborted the same, those that timed out included
public record TransactionSurvey(
    int ids, long committed, long aborted, long timedOut, List<Open> open) {
  /// A transaction that may hold readers back.
  ///
  /// @param state Kafka's name for it
  /// @param startMs by the wall clock
  public record Open(
      String transactionalId, long producerId, String state, long startMs, int timeoutMs) {}

  /// Several surveys as one.
  public static TransactionSurvey sum(List<TransactionSurvey> all) {
    return new TransactionSurvey(
        all.stream().mapToInt(TransactionSurvey::ids).sum(),
        all.stream().mapToLong(TransactionSurvey::committed).sum(),
        all.stream().mapToLong(TransactionSurvey::aborted).sum(),
        all.stream().mapToLong(TransactionSurvey::timedOut).sum(),
        all.stream().flatMap(each -> each.open.stream()).toList());
  }
}
