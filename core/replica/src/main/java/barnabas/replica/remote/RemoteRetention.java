package barnabas.replica.remote;

import barnabas.metadata.image.RemotePointer;

/// The total retention of a tiered partition, which deletes whole objects. A limit of -1 means
/// none.
///
/// @param localBytes a lower bound of the size of the records that are not uploaded, so that no
///   record counts twice
public record RemoteRetention(long retentionMs, long retentionBytes, long nowMs, long localBytes) {
  public boolean isDue(RemotePointer.Summary manifest) {
    return manifest.bytes() > 0
        && deletes(manifest.oldestMs(), manifest.bytes() - manifest.oldestBytes());
  }

  /// @param laterBytes the size of all later objects
  public boolean deletes(long retainedFromMs, long laterBytes) {
    return (retentionMs >= 0 && nowMs - retainedFromMs > retentionMs)
        || (retentionBytes >= 0 && laterBytes + localBytes >= retentionBytes);
  }
}
