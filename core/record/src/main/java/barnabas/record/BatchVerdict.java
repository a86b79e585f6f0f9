package barnabas.record;

import barnabas.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What [BatchCheck] says of the records that a client sent for a partition.
public sealed interface BatchVerdict {

  /// One sound batch.
  ///
  /// @param maxTimestampMs the largest timestamp of its records, for [RecordBatch#stampCreateTime]:
  ///   the header's may be another
  /// @param recompression what [Recompression] is to make of it before it is appended; null if it
  ///   stays as it is
  record Accepted(RecordBatch batch, long maxTimestampMs, @Nullable CompressionChoice recompression)
      implements BatchVerdict {}

  /// Nothing of it may be appended.
  ///
  /// @param words why, for the client
  /// @param faults the records at fault, where it is they
  /// @param ofContents whether it is one whole batch, and what it holds is at fault. Only then
  ///   Apache Kafka's answer says where the log begins.
  record Refused(ErrorCode code, String words, List<RecordFault> faults, boolean ofContents)
      implements BatchVerdict {

    /// A refusal of the bytes as such.
    public static Refused ofBytes(ErrorCode code, String words) {
      return new Refused(code, words, List.of(), false);
    }

    /// A refusal of what the batch holds, though of no single record.
    public static Refused ofContents(ErrorCode code, String words) {
      return new Refused(code, words, List.of(), true);
    }
  }

  /// What is wrong with one record.
  ///
  /// @param index its place in the batch, from 0
  record RecordFault(int index, String words) {}
}
