package barnabas.metadata.image;

import barnabas.metadata.schema.RemotePointerSet;
import org.jspecify.annotations.Nullable;

/// Names the manifest of a tiered partition, and says enough about it that neither a start nor an
/// election reads the remote store (ADR 36).
///
/// @param startOffset the log start offset. DeleteRecords raises it ahead of the manifest's, even
///   beyond the manifest's end
/// @param sweptNumber the objects that the manifest with this number does not name are deleted
/// @param sweep the manifest by which the next sweep deletes. Null if nothing waits for one, and
///   before the store has an owner
/// @param trimmedToReplicas whether tiering is switched off, and the records that no replica had
///   then are deleted. The next manifest resets it
public record RemotePointer(
    Summary manifest,
    long startOffset,
    long sweptNumber,
    @Nullable Sweep sweep,
    TakeOver takeOver,
    boolean trimmedToReplicas) {
  /// Of a partition that has never been tiered.
  public static final RemotePointer NONE =
      new RemotePointer(new Summary(0, 0, 0, 0, -1, 0, -1, 0, 0, 0, -1, 0, Compaction.NONE), 0, 0);

  public RemotePointer(Summary manifest, long startOffset, long sweptNumber) {
    this(manifest, startOffset, sweptNumber, null, TakeOver.NONE, false);
  }

  /// A committed manifest, and the [Ownership#ownedMs] from which the delay of its sweep counts.
  public record Sweep(long number, int leaderEpoch, int nonce, long sinceMs) {
    public static Sweep of(Summary manifest, long sinceMs) {
      return new Sweep(manifest.number, manifest.leaderEpoch, manifest.nonce, sinceMs);
    }
  }

  /// The unfinished work of a take-over of the store.
  ///
  /// @param adoption the operator's decision, until the next manifest
  /// @param replacedEndOffset the end of the records that the operator has agreed to replace: of
  ///   the replicas' logs or, if the pointer's manifest stays, of the store's
  /// @param formerEndOffset the remote end before the take-over, until a manifest reaches it again.
  ///   Replicas may have deleted records before it that the store has lost
  public record TakeOver(Adoption adoption, long replacedEndOffset, long formerEndOffset) {
    public static final TakeOver NONE = new TakeOver(Adoption.NONE, 0, 0);

    /// The state once a manifest is committed.
    public TakeOver after(Summary manifest) {
      return manifest.endOffset < formerEndOffset
          ? new TakeOver(Adoption.NONE, 0, formerEndOffset)
          : NONE;
    }
  }

  /// The manifest from which a partition continues after a take-over.
  public enum Adoption {
    /// There is no take-over. After a recovery or a rebuild, the leader uses the newest manifest
    /// only if that loses nothing.
    NONE(0),
    /// From the newest manifest in the store, and with the replicas' logs.
    NEWEST(1),
    /// From the newest manifest. The replicas' logs don't continue it, and begin again at its end.
    NEWEST_WITHOUT_LOGS(2),
    /// From the pointer's manifest. The newer ones are given up.
    OWN(3),
    /// Like [#OWN], but the store lacks some of that manifest's objects. The topic becomes tiered,
    /// since only a tiered topic can store the placeholders that let consumers pass the gaps.
    OWN_WITH_GAPS(4);

    private final byte code;

    Adoption(int code) {
      this.code = (byte) code;
    }

    public boolean keepsOwnManifest() {
      return this == OWN || this == OWN_WITH_GAPS;
    }

    public byte code() {
      return code;
    }

    /// NONE for an unknown code.
    public static Adoption of(byte code) {
      for (Adoption each : values()) {
        if (each.code == code) {
          return each;
        }
      }
      return NONE;
    }
  }

  /// A manifest's name and totals; see [RemotePointerSet].
  public record Summary(
      long number,
      int leaderEpoch,
      int nonce,
      long startOffset,
      int startEpoch,
      long endOffset,
      int lastEpoch,
      long bytes,
      long oldestMs,
      int oldestBytes,
      long maxTimestamp,
      long uploadedMs,
      Compaction compaction) {
    /// The size of the objects that are not compacted.
    public long dirtyBytes() {
      return compaction.cleanOffset == 0 ? bytes : compaction.dirtyBytes;
    }
  }

  /// The progress of compaction (ADR 37); see [RemotePointerSet.Compaction].
  public record Compaction(
      long number,
      long rewrittenOffset,
      long purgedOffset,
      long cleanOffset,
      long cleanMs,
      long dirtyBytes,
      long purgeDueMs) {
    public static final Compaction NONE = new Compaction(0, 0, 0, 0, 0, 0, Long.MAX_VALUE);

    boolean isNone() {
      return number == 0 && cleanOffset == 0;
    }

    private RemotePointerSet.@Nullable Compaction event() {
      return isNone()
          ? null
          : new RemotePointerSet.Compaction(
              number, rewrittenOffset, purgedOffset, cleanOffset, cleanMs, dirtyBytes, purgeDueMs);
    }

    private static Compaction of(RemotePointerSet.@Nullable Compaction set) {
      return set == null
          ? NONE
          : new Compaction(
              set.number(),
              set.rewrittenOffset(),
              set.purgedOffset(),
              set.cleanOffset(),
              set.cleanMs(),
              set.dirtyBytes(),
              set.purgeDueMs());
    }
  }

  public Compaction compaction() {
    return manifest.compaction;
  }

  /// Whether a recovery, rebuild or take-over came between the manifest and a leader epoch, so that
  /// the store may have a newer manifest.
  public boolean awaitsAdoption(int leaderEpoch) {
    return RecoveredImage.isRecoveryBetween(manifest.leaderEpoch, leaderEpoch);
  }

  /// Whether the topic was adopted from the store, and no manifest has been committed since. Such a
  /// pointer has a manifest's number without the nonce, and so names no object.
  public boolean isOfAdoptedTopic() {
    return number() > 0 && manifest.nonce == 0;
  }

  public Adoption adoption() {
    return takeOver.adoption;
  }

  /// The manifest's number; 0 if there is none.
  public long number() {
    return manifest.number;
  }

  /// Each earlier record is stored or deleted. The next upload begins here.
  public long endOffset() {
    return Math.max(startOffset, manifest.endOffset);
  }

  public boolean hasRecords() {
    return startOffset < manifest.endOffset;
  }

  public boolean isNone() {
    return number() == 0 && startOffset == 0;
  }

  public RemotePointerSet event(PartitionId id) {
    return new RemotePointerSet(
        id.topicId(),
        id.index(),
        startOffset,
        sweptNumber,
        manifest.number,
        manifest.leaderEpoch,
        manifest.nonce,
        manifest.startOffset,
        manifest.startEpoch,
        manifest.endOffset,
        manifest.lastEpoch,
        manifest.bytes,
        manifest.oldestMs,
        manifest.oldestBytes,
        manifest.maxTimestamp,
        manifest.uploadedMs,
        manifest.compaction.event(),
        sweep == null
            ? null
            : new RemotePointerSet.Sweep(
                sweep.number, sweep.leaderEpoch, sweep.nonce, sweep.sinceMs),
        takeOver.adoption.code,
        takeOver.formerEndOffset,
        takeOver.replacedEndOffset,
        trimmedToReplicas);
  }

  static RemotePointer of(RemotePointerSet set) {
    return new RemotePointer(
        new Summary(
            set.number(),
            set.leaderEpoch(),
            set.nonce(),
            set.manifestStartOffset(),
            set.startEpoch(),
            set.endOffset(),
            set.lastEpoch(),
            set.bytes(),
            set.oldestMs(),
            set.oldestBytes(),
            set.maxTimestamp(),
            set.uploadedMs(),
            Compaction.of(set.compaction())),
        set.startOffset(),
        set.sweptNumber(),
        set.sweep() instanceof RemotePointerSet.Sweep next
            ? new Sweep(next.number(), next.leaderEpoch(), next.nonce(), next.sinceMs())
            : null,
        new TakeOver(Adoption.of(set.adoption()), set.replacedEndOffset(), set.formerEndOffset()),
        set.trimmedToReplicas());
  }
}
