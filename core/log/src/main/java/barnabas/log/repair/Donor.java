package barnabas.log.repair;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Another replica of a log, as a repair sees it.
public interface Donor {
  /// What people call it.
  String name();

  /// Whether its history is known to be the leader's.
  boolean isInSync();

  /// Asks for committed batches, from the one that holds `offset` on.
  ///
  /// @param answer called once, on the asking log's loop, after this call has returned
  void fetch(long offset, int maxBytes, Consumer<Answer> answer);

  /// What a donor says.
  sealed interface Answer {}

  /// At least one batch, not checked yet.
  ///
  /// @param purgedOffset that of the donor's log, after they were read
  record Copy(ByteBuffer batches, long purgedOffset) implements Answer {}

  /// It can't be reached, or can't give that offset.
  record Nothing(String reason) implements Answer {}
}
