package barnabas.tools.backup;

import barnabas.client.CopyAdmin;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.tools.output.Durations;
import barnabas.tools.output.ToolFailure;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.Notes;
import barnabas.wire.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Keeps the brokers from compacting while a backup reads compacted topics, and reads their clocks.
/// Owned by the command's thread.
final class CompactionPause {
  private static final int PAUSE_MS = 30_000;
  private static final long RENEWAL_NANOS = 2_000_000_000L;
  private static final long CLOCK_SKEW_MS_MAX = 10_000;

  private final Endpoint cluster;
  private final Notes notes;
  private long renewedNanos = System.nanoTime();

  CompactionPause(Endpoint cluster, Notes notes) {
    this.cluster = cluster;
    this.notes = notes;
  }

  /// Begins the pause.
  ///
  /// @return a time that no broker's clock had passed before this call, and all have passed after
  long begin() {
    long timeMs = Collections.max(clocks());
    for (long lowestMs; (lowestMs = Collections.min(clocks())) <= timeMs; ) {
      if (timeMs - lowestMs > CLOCK_SKEW_MS_MAX) {
        throw new ToolFailure(
            "the brokers' clocks differ by %s, and a backup needs them within %d s"
                .formatted(Durations.format((timeMs - lowestMs) / 1e3), CLOCK_SKEW_MS_MAX / 1_000));
      }
      cluster.pause(timeMs - lowestMs + 1);
    }
    return timeMs;
  }

  /// Extends the pause, if that is due. It does not wait for the brokers, since one may be down.
  void renew() {
    if (System.nanoTime() - renewedNanos < RENEWAL_NANOS) {
      return;
    }
    renewedNanos = System.nanoTime();
    Set<Integer> brokers = brokers();
    cluster.<Boolean>ask(
        (one, reply) -> {
          for (int id : brokers) {
            new CopyAdmin(one)
                .prepareBackup(
                    id,
                    PAUSE_MS,
                    Reply.of(
                        _ -> {},
                        (_, message) ->
                            notes.add(
                                "the compaction of broker "
                                    + id
                                    + " can't be paused: "
                                    + message)));
          }
          reply.answered(true);
        });
  }

  private List<Long> clocks() {
    try {
      return brokers().stream()
          .map(
              id ->
                  cluster.<Long>ask(
                      (one, reply) -> new CopyAdmin(one).prepareBackup(id, PAUSE_MS, reply)))
          .toList();
    } catch (ToolFailure refused) {
      throw refused.code() == ErrorCode.UNSUPPORTED_VERSION
          ? new ToolFailure(
              "a backup needs Barnabas 0.3 or later, after './barnabas cluster finalize'")
          : refused;
    }
  }

  private Set<Integer> brokers() {
    return cluster.<Topology>ask((one, reply) -> one.describe(List.of(), reply)).brokers().keySet();
  }
}
