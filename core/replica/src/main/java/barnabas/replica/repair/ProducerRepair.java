package barnabas.replica.repair;

import barnabas.log.PartitionLog;
import barnabas.log.RepairAccess;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.schema.CopyGiven;
import barnabas.world.UnknownFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt to fetch from another replica the producers of damaged batches that were deleted
/// before their repair. Owned by the partition's loop.
final class ProducerRepair {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerRepair.class);

  private final LocalReplica replica;
  private final RepairAccess access;
  private final long missedOffset;
  private final long committedOffset;
  private final ArrayDeque<BrokerDonor> donors;
  private final Consumer<@Nullable String> ended;
  private final List<String> reasons = new ArrayList<>();

  /// @param ended receives why the attempt failed; null if it succeeded
  ProducerRepair(LocalReplica replica, List<BrokerDonor> donors, Consumer<@Nullable String> ended) {
    PartitionLog log = Objects.requireNonNull(replica.log());
    this.replica = replica;
    this.access = RepairAccess.of(log);
    this.missedOffset = Objects.requireNonNull(log.producers().missed()).toOffset() - 1;
    this.committedOffset = log.committedHint();
    this.donors = new ArrayDeque<>(donors);
    this.ended = ended;
  }

  void run() {
    if (donors.pollFirst() instanceof BrokerDonor donor) {
      donor.fetchProducers(missedOffset, committedOffset, given -> take(donor, given));
    } else {
      ended.accept("no replica has their producers " + reasons);
    }
  }

  private void take(BrokerDonor donor, CopyGiven given) {
    if (restore(donor, given) instanceof String refusal) {
      reasons.add(donor.name() + ": " + refusal);
      run();
    } else {
      LOG.info(
          "{}: restored the producers of deleted batches from {}", replica.name(), donor.name());
      ended.accept(null);
    }
  }

  /// Returns why the response is of no use, or null.
  private @Nullable String restore(BrokerDonor donor, CopyGiven given) {
    if (access.isStale()) {
      return "the log changed during the repair";
    }
    if (!given.producers().hasRemaining()) {
      return given.reason().isEmpty() ? "its release can't send producers" : given.reason();
    }
    if (!donor.isInSync() && replica.leadership().mayHaveLostRecordsOf(given.lastEpoch())) {
      return "its log may have diverged";
    }
    // The unknown tags of decoded entries outlive the response's buffer.
    ByteBuffer bytes =
        ByteBuffer.allocate(given.producers().remaining()).put(given.producers().slice()).flip();
    try {
      ProducerStates complete = ProducerSnapshot.decode("the response", _ -> true, bytes);
      if (complete == null) {
        return "its response is damaged";
      }
      access.restoreProducers(complete);
      return null;
    } catch (UnknownFormatException newer) {
      return String.valueOf(newer.getMessage());
    }
  }
}
