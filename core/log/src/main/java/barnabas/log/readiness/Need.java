package barnabas.log.readiness;

import java.nio.ByteBuffer;

/// An operation that a log may have to be loaded for.
public sealed interface Need {
  Need READ = new Read();
  Need FILES = new Files();

  /// The records, the producers or all leader epochs.
  record Read() implements Need {}

  /// The end offset of one leader epoch.
  record Epoch(int epoch) implements Need {}

  /// An append of these batches, or its refusal.
  record Append(ByteBuffer batches) implements Need {}

  /// Any operation, including transactions, imports, sweeps and moves.
  record Files() implements Need {}
}
