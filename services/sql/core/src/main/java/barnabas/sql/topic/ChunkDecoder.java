package barnabas.sql.topic;

import barnabas.application.Received;
import java.util.List;
import java.util.function.IntFunction;

/// Decodes consecutive records of a partition before their turn. Thread-safe.
///
/// @param <T> a decoded record
public interface ChunkDecoder<T> {

  /// Stops after the record that takes the chunk over a size, and before a record that fails. The
  /// reader's own thread decodes that record again, and gets the failure then.
  Chunk<T> decode(List<Received> records, long bytesMax);

  /// The first records, decoded.
  ///
  /// @param values is called on the reader's thread, once for each index
  record Chunk<T>(int size, IntFunction<T> values) {}
}
