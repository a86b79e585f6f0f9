package barnabas.replica.model;

import barnabas.wire.ErrorCode;

/// The result of DeleteRecords for one partition.
///
/// @param lowWatermark the new log start offset; -1 after an error
public record DeletedRecords(ErrorCode error, long lowWatermark) {
  public static DeletedRecords refused(ErrorCode error) {
    return new DeletedRecords(error, -1);
  }
}
