package barnabas.log.retention;

/// Keeps the records that a reader still needs beyond a log's retention, within limits (ADR 45).
/// Local retention, remote retention and compaction all ask this one rule. A limit of -1 means
/// none.
///
/// @param offset the first record that is kept; 0 while the readers' positions are not known
/// @param ageMsMax older segments are not kept
/// @param bytesMax a segment is not kept if the later ones have this size
/// @param tombstoneMsMax how long a tombstone is kept beyond its delete horizon
/// @param lacksSpace whether the hold gives way, because the partition's disks are nearly full
/// @param purgedOffset tombstones before this offset are not kept, since another replica has
///   removed them
public record Hold(
    long offset,
    long ageMsMax,
    long bytesMax,
    long tombstoneMsMax,
    boolean lacksSpace,
    long purgedOffset) {
  public static final Hold NONE = new Hold(Long.MAX_VALUE, 0, 0, 0, false, 0);

  /// The hold of a follower, which removes only what its leader has removed.
  public static final Hold UNLIMITED = new Hold(0, -1, -1, -1, false, 0);

  /// Holds all records, until [#from] names an offset.
  ///
  /// @param retentionMs with `retentionBytes`, the log's retention
  /// @param extraMs with `extraBytes`, the amounts by which the hold may extend that retention
  public static Hold extending(
      long retentionMs, long retentionBytes, long extraMs, long extraBytes) {
    return new Hold(
        0, extend(retentionMs, extraMs), extend(retentionBytes, extraBytes), extraMs, false, 0);
  }

  /// The sum of a limit and its extension. An absent limit counts as 0, so that the extension alone
  /// bounds the hold.
  public static long extend(long limit, long extra) {
    return extra < 0 ? -1 : sum(Math.max(0, limit), extra);
  }

  public Hold from(long firstOffset) {
    return new Hold(firstOffset, ageMsMax, bytesMax, tombstoneMsMax, lacksSpace, purgedOffset);
  }

  public Hold lackingSpace(boolean lacks) {
    return lacks == lacksSpace
        ? this
        : new Hold(offset, ageMsMax, bytesMax, tombstoneMsMax, lacks, purgedOffset);
  }

  /// The hold on records that only the disks can store. If it lacks space, it keeps at most
  /// `keptBytes`.
  public Hold onDisk(long keptBytes) {
    long lower = bytesMax < 0 ? keptBytes : Math.min(keptBytes, bytesMax);
    return lacksSpace
        ? new Hold(offset, ageMsMax, lower, tombstoneMsMax, true, purgedOffset)
        : this;
  }

  /// The same for a log whose tombstones before an offset count as removed.
  public Hold purgedBefore(long endOffset) {
    return new Hold(offset, ageMsMax, bytesMax, tombstoneMsMax, lacksSpace, endOffset);
  }

  /// Whether a reader still needs one of the records before an offset.
  public boolean covers(long endOffset) {
    return endOffset > offset;
  }

  /// Whether a segment or an object stays although retention would delete it.
  ///
  /// @param ageMs of its newest record
  /// @param laterBytes the size of all later records
  public boolean keeps(long endOffset, long ageMs, long laterBytes) {
    return covers(endOffset) && (ageMsMax < 0 || ageMs <= ageMsMax) && allows(laterBytes);
  }

  /// The hold for a compaction of a log of this size.
  public Hold ofSize(long bytes) {
    return allows(bytes) ? this : NONE;
  }

  /// The time until which a batch keeps its tombstones.
  ///
  /// @param horizonMs the batch's delete horizon
  public long tombstonesGoMs(long endOffset, long horizonMs) {
    if (!covers(endOffset) || endOffset <= purgedOffset) {
      return horizonMs;
    }
    return tombstoneMsMax < 0 ? Long.MAX_VALUE : sum(horizonMs, tombstoneMsMax);
  }

  private boolean allows(long bytes) {
    return bytesMax < 0 || bytes < bytesMax;
  }

  private static long sum(long value, long extra) {
    return value > Long.MAX_VALUE - extra ? Long.MAX_VALUE : value + extra;
  }
}
