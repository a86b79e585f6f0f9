package barnabas.log.repair;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Another replica from which a repair can fetch batches.
public interface Donor {
  /// The replica's display name.
  String name();

  /// Whether its history is known to be the leader's: it is complete, or its last epoch has
  /// matched.
  boolean isInSync();

  /// The offset up to which its batches may be used although they are not known to be committed.
  default long matchedOffset() {
    return 0;
  }

  /// Asks for committed or matched batches, from the one that holds `offset` on.
  ///
  /// @param answer called once, on the asking log's loop, after this call has returned
  void fetch(long offset, int maxBytes, Consumer<Answer> answer);

  /// A donor's response.
  sealed interface Answer {}

  /// One or more batches, not yet verified.
  ///
  /// @param purgedOffset the donor's purged offset after the batches were read
  record Copy(ByteBuffer batches, long purgedOffset) implements Answer {}

  /// The donor is unreachable or cannot serve the offset.
  record Nothing(String reason) implements Answer {}
}
