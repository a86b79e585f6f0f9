package barnabas.replica.common;

import barnabas.log.PartitionLog;
import barnabas.log.file.Damage;
import barnabas.log.producer.ProducerEntry;
import barnabas.log.readiness.Need;
import barnabas.log.retention.Hold;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.TierSettings;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins a replica's local log with the partition's records in the remote store (ADR 36). Valid
/// until the metadata changes; used on the partition's loop.
public record Tiers(PartitionLog log, TierSettings settings, Leadership leadership, Hold hold) {
  public static Tiers of(LocalReplica replica, PartitionLog log) {
    return new Tiers(log, replica.settings().tier(), replica.leadership(), replica.hold());
  }

  public RemotePointer pointer() {
    return leadership.remote();
  }

  /// Whether readers get records from the store. A local log begins after the remote end only if
  /// the records before it were deleted for good, by a replica that did not tier them.
  public boolean hasRemoteRecords() {
    return pointer().hasRecords()
        && log.startOffset() <= pointer().endOffset()
        && (settings.enabled() || completesLog());
  }

  /// After tiering is switched off, the objects stay readable until each replica has the records
  /// that another one has. That needs objects that this log continues. After a recovery or an
  /// unclean election, its epochs decide that, once they are loaded.
  private boolean completesLog() {
    return log.endOffset() >= pointer().endOffset()
        && !log.settings().compaction().enabled()
        && !((pointer().awaitsAdoption(leadership.leaderEpoch())
                || leadership.mayHaveLostRecordsOf(pointer().manifest().lastEpoch()))
            && log.startOffset() < log.endOffset()
            && isLastEpochLoaded()
            && hasOtherEpoch());
  }

  /// Whether tiering is switched off, and the store still has records.
  public boolean isEnding() {
    return !settings.enabled() && hasRemoteRecords();
  }

  /// Whether the local log has all of the partition's records.
  public boolean isWhole() {
    return log.startOffset() <= startOffset();
  }

  /// The first offset of either tier.
  public long startOffset() {
    return hasRemoteRecords() || followsGap()
        ? pointer().startOffset()
        : Math.max(pointer().startOffset(), log.startOffset());
  }

  /// Whether the store has the record at an offset.
  public boolean isUploaded(long offset) {
    return hasRemoteRecords() && offset >= startOffset() && offset < pointer().endOffset();
  }

  /// The first offset that is read from the local log.
  public long localStartOffset() {
    return Math.max(rewrittenOffset(), Math.max(pointer().startOffset(), log.startOffset()));
  }

  /// The local records before it are outdated by compaction in the store: a consumer that got one
  /// might not get its tombstone.
  public long rewrittenOffset() {
    return hasRemoteRecords() && !hasPurgedTail() ? pointer().compaction().rewrittenOffset() : 0;
  }

  /// Whether the local log is whole, and may lack the tombstones or markers of remote records,
  /// since a recovery had forgotten those records. It then replaces them if it leads (ADR 37).
  public boolean hasPurgedTail() {
    return Math.min(log.purgedOffset(), log.endOffset()) > pointer().endOffset()
        && log.startOffset() <= startOffset();
  }

  /// Where the next upload begins.
  public long pendingOffset() {
    return Math.max(settings.enabled() ? pointer().endOffset() : 0, localStartOffset());
  }

  /// The store shows that the records before this offset were committed, also while tiering ends.
  public long committedOffset() {
    return Math.max(pendingOffset(), isEnding() ? reliableEndOffset() : 0);
  }

  /// See `LogListener.uploadedOffset`.
  public long uploadedOffset() {
    if (!settings.enabled() || (!settings.copying() && !hasRemoteRecords())) {
      return -1;
    }
    return reliableEndOffset();
  }

  /// While tiering ends, the end of the first damaged records that the store still has; else -1.
  public long uploadedDamageEndOffset() {
    if (!isEnding() || !(lowestDamage() instanceof Damage first)) {
      return -1;
    }
    long reliableEnd = reliableEndOffset();
    return first.fromOffset() < reliableEnd ? Math.min(first.toOffset(), reliableEnd) : -1;
  }

  /// The damaged range with the lowest offsets that the partition still has. The log lists its
  /// ranges in the order of their repairs, and keeps those before the start until they are deleted.
  public @Nullable Damage lowestDamage() {
    return log.damages().stream()
        .filter(damage -> damage.toOffset() > startOffset())
        .min(Comparator.comparingLong(Damage::fromOffset))
        .orElse(null);
  }

  /// The offset before which the objects can replace local records.
  private long reliableEndOffset() {
    // Another owner may delete the objects, and a restored store may lack them.
    return settings.disowned()
            || pointer().adoption() != RemotePointer.Adoption.NONE
            || hasPurgedTail()
            || (knowsEpochs() && diverges())
        ? 0
        : pointer().endOffset();
  }

  /// Whether the log's producers lack uploaded batches that its recovery could not read. The
  /// manifest has them; other replicas may have deleted their copies.
  public boolean lacksProducers() {
    return hasRemoteRecords()
        && log.isReady(Need.FILES)
        && log.producers().missed() instanceof Damage missed
        && missed.toOffset() <= uploadedOffset();
  }

  public boolean mayLead() {
    return continuesRemote() && unmarked().isEmpty();
  }

  /// The producers whose transactions have uploaded records, but whose markers this log has lost.
  public List<ProducerEntry> unmarked() {
    return hasRemoteRecords() && log.isReady(Need.FILES)
        ? log.producers().open().stream()
            .filter(each -> each.transactionOffset() < pointer().manifest().endOffset())
            .toList()
        : List.of();
  }

  /// Whether the log continues the remote records, as a leader's must.
  public boolean continuesRemote() {
    return !mustAdopt() && !followsGap() && !isBehind() && knowsEpochs() && !diverges();
  }

  /// Whether a recovery of the quorum may have moved the pointer back.
  public boolean mustAdopt() {
    return settings.enabled() && pointer().awaitsAdoption(leadership.leaderEpoch());
  }

  /// Whether this log begins after the remote end because the store has lost objects. The earlier
  /// objects stay readable once a placeholder joins them with the log.
  public boolean followsGap() {
    return settings.enabled()
        && pointer().hasRecords()
        && pointer().endOffset() < log.startOffset()
        && log.startOffset() <= pointer().takeOver().formerEndOffset();
  }

  private boolean isBehind() {
    return log.endOffset() < pendingOffset();
  }

  private boolean knowsEpochs() {
    return !mayDiverge() || isLastEpochLoaded();
  }

  private boolean isLastEpochLoaded() {
    return log.isReady(new Need.Epoch(pointer().manifest().lastEpoch()));
  }

  private boolean diverges() {
    return mayDiverge() && hasOtherEpoch();
  }

  /// Whether the local epoch at the remote end contradicts the manifest's.
  private boolean hasOtherEpoch() {
    long end = pointer().endOffset();
    int lastEpoch = pointer().manifest().lastEpoch();
    return log.startOffset() < end
        ? log.epochs().epochAt(end - 1) != lastEpoch
        : log.epochs().epochAt(end) < lastEpoch;
  }

  /// Without a loss, another epoch would only be a sign of damaged batches.
  private boolean mayDiverge() {
    return hasRemoteRecords()
        && !isBehind()
        && log.startOffset() < log.endOffset()
        && leadership.mayHaveLostRecordsOf(log.epochs().latest());
  }
}
