package barnabas.replica.model;

import barnabas.wire.ErrorCode;

/// The end offset of a leader epoch, as OffsetForLeaderEpoch returns it.
///
/// @param epoch the requested epoch or the next smaller one; -1 if none
/// @param offset the offset after that epoch's last record; -1 if none
public record EpochEndAnswer(ErrorCode error, int epoch, long offset) {
  public static EpochEndAnswer refused(ErrorCode error) {
    return new EpochEndAnswer(error, -1, -1);
  }
}
