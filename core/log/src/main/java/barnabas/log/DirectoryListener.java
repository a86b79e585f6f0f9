package barnabas.log;

import java.io.IOException;

/// Receives the events that one loop's logs report to their log directory. Called on that loop.
public interface DirectoryListener {

  /// This many bytes were appended to a log.
  void appended(int bytes);

  /// A log's producer state has grown by `count` producers.
  void producersAdded(int count);

  /// Requests an early checkpoint.
  void checkpointSoon();

  /// Requests a checkpoint, followed by a compaction check.
  void compactSoon();

  /// A log's compaction state or segment times have been loaded.
  void compactionStateLoaded();

  /// Damaged segments of a log were replaced.
  void repaired();

  /// The disk failed: the directory has to go offline.
  void failed(IOException cause);

  /// Loads and stores this directory's unloaded logs.
  LogStorage storage();
}
