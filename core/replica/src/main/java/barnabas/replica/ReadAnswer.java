package barnabas.replica;

import barnabas.log.ReadResult;
import barnabas.log.producer.AbortedTransaction;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import java.util.List;

/// What was read, as far as it is committed.
///
/// @param highWatermark the end of what is committed, -1 if unknown
/// @param lastStableOffset the end of what no open transaction holds back, -1 if unknown
/// @param logStartOffset the first offset that is kept, -1 if unknown
/// @param records whole batches; the receiver releases them
/// @param recordsEnd the offset behind the records, -1 if there are none
/// @param aborted the aborted transactions that reach into the records, for `read_committed`
/// @param divergingEpoch the epoch at which the reader's log and this one part, or -1
/// @param divergingEndOffset where they part, or -1
/// @param preferredReplica the broker to read from instead, or -1
public record ReadAnswer(
    ErrorCode error,
    long highWatermark,
    long lastStableOffset,
    long logStartOffset,
    Payload records,
    long recordsEnd,
    List<AbortedTransaction> aborted,
    int divergingEpoch,
    long divergingEndOffset,
    int preferredReplica) {

  /// No records.
  static final Payload NOTHING = Payload.of(Reader.NO_BYTES);

  /// An answer without records or offsets.
  public static ReadAnswer refused(ErrorCode error) {
    return empty(error, -1, -1, -1);
  }

  static ReadAnswer empty(
      ErrorCode error, long highWatermark, long lastStableOffset, long logStartOffset) {
    return new ReadAnswer(
        error, highWatermark, lastStableOffset, logStartOffset, NOTHING, -1, List.of(), -1, -1, -1);
  }

  ReadAnswer with(ReadResult.Batches batches, List<AbortedTransaction> among) {
    return new ReadAnswer(
        error,
        highWatermark,
        lastStableOffset,
        logStartOffset,
        batches.payload(),
        batches.nextOffset(),
        among,
        -1,
        -1,
        -1);
  }

  ReadAnswer divergingAt(EpochEndAnswer end) {
    return new ReadAnswer(
        error,
        highWatermark,
        lastStableOffset,
        logStartOffset,
        NOTHING,
        -1,
        List.of(),
        end.epoch(),
        end.offset(),
        -1);
  }

  /// An answer without records that sends the reader to a broker.
  public ReadAnswer preferring(int brokerId) {
    return new ReadAnswer(
        error,
        highWatermark,
        lastStableOffset,
        logStartOffset,
        NOTHING,
        -1,
        List.of(),
        -1,
        -1,
        brokerId);
  }

  /// Whether the reader has to go on at another offset or broker.
  public boolean redirects() {
    return divergingEpoch >= 0 || preferredReplica >= 0;
  }

  /// Whether readable records follow these: the read stopped at its limit, at a segment's end or
  /// before bytes that are not checked yet. Waiting for appends would add nothing to it.
  public boolean stopsShort(boolean readCommitted) {
    return records.size() > 0 && recordsEnd < (readCommitted ? lastStableOffset : highWatermark);
  }

  /// The same without records, which are released.
  public ReadAnswer withoutRecords() {
    if (records.size() == 0) {
      return this;
    }
    records.release();
    return empty(error, highWatermark, lastStableOffset, logStartOffset);
  }
}
