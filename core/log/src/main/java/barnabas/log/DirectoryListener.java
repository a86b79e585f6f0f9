package barnabas.log;

import java.io.IOException;

/// What the logs of one loop tell the directory that they lie in. Called on that loop.
public interface DirectoryListener {

  /// So many bytes were appended to a log.
  void appended(int bytes);

  /// A log remembers more producers than before.
  void producersCame(int count);

  /// Something waits for a checkpoint.
  void checkpointSoon();

  /// Something waits for compaction that only a checkpoint holds up.
  void compactSoon();

  /// It was found out what there is to compact.
  void knowsMore();

  /// Damaged segments of a log were replaced.
  void repaired();

  /// The disk failed: the directory has to go offline.
  void failed(IOException cause);
}
