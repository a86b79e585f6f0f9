package barnabas.replica.model;

import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.wire.Payload;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;

/// Opens and deletes the logs of this broker's partitions. Used on the loop that owns the
/// partitions.
public interface Logs {

  /// Opens a partition's recovered log, or creates one.
  ///
  /// @param listener receives the log's events from then on
  /// @param outcome delivered on the calling loop
  void open(LogId id, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome);

  /// Copies the result of a log read into memory. Releases the payload.
  ///
  /// @param outcome delivered on the calling loop
  default void load(LogId id, Payload payload, Outcome<ByteBuffer> outcome) {
    load(id, payload, Integer.MAX_VALUE, outcome);
  }

  /// The same for only the payload's first bytes.
  void load(LogId id, Payload payload, int bytesMax, Outcome<ByteBuffer> outcome);

  /// Deletes the log of a partition, whether it is open or not.
  void delete(LogId id);
}
