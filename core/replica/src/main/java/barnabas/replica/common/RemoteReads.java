package barnabas.replica.common;

import barnabas.log.ReadResult;
import barnabas.log.producer.AbortedTransaction;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A leader's reads of the records that are in the remote store. Used on the partition's loop.
public interface RemoteReads {
  /// Reads whole batches of one object, with the aborted transactions that overlap them.
  ///
  /// @param downloading if not null, it runs instead of `result` when the batches are not in memory
  ///   yet. The download goes on, and then notifies the partition's watches
  void read(
      long offset,
      int bytesMax,
      BiConsumer<ReadResult, List<AbortedTransaction>> result,
      @Nullable Runnable downloading);

  /// The release of a payload whose memory other readers may wait for.
  interface Lease extends Runnable {}
}
