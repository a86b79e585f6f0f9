package barnabas.log.recovery;

import barnabas.world.Folder;
import java.io.IOException;

/// A change to a log's files after which the log's state is reloaded from them. Runs in a disk
/// task.
public interface LogRebuild {

  /// Changes the files, and returns the recovered log.
  RecoveredLog run(Folder folder) throws IOException;
}
