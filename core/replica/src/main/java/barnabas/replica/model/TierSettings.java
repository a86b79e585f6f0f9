package barnabas.replica.model;

/// A topic's configs for tiered storage. The log's settings have the local retention. A limit of -1
/// means none.
///
/// @param copying whether new records are uploaded
/// @param retentionMs with `retentionBytes`, the retention of both tiers together
/// @param lagMs with `lagBytes`, the delay of uploads (KIP-1241)
/// @param objectBytes the size of a full object
/// @param deleteDelayMs how long an obsolete object stays, for its readers and for an operator who
///   has made a mistake
/// @param disowned whether the cluster has found that it is not the store's owner
/// @param copiesTail whether an empty follower begins at the end of the uploaded records (KIP-1023)
public record TierSettings(
    boolean enabled,
    boolean copying,
    long retentionMs,
    long retentionBytes,
    long lagMs,
    long lagBytes,
    int objectBytes,
    long deleteDelayMs,
    boolean disowned,
    boolean copiesTail) {
  public static final int OBJECT_BYTES_MAX = 64 << 20;

  public static final TierSettings OFF =
      new TierSettings(false, false, -1, -1, 0, 0, OBJECT_BYTES_MAX, 60_000, false, false);
}
