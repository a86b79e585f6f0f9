package barnabas.sql.remote;

import barnabas.process.Causes;
import barnabas.sql.engine.Job;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes checkpoint folders that are only copies of a topic. It needs no Flink process.
final class CheckpointCopies {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointCopies.class);

  private CheckpointCopies() {}

  /// @param checkpoints has a folder for each query
  static void discard(Path checkpoints, Predicate<String> ids) {
    if (!Files.isDirectory(checkpoints)) {
      return;
    }
    try (Stream<Path> folders = Files.list(checkpoints)) {
      for (Path folder : folders.toList()) {
        Path mark = folder.resolve(Job.REPLICATED_MARK);
        if (Files.exists(mark) && ids.test(folder.getFileName().toString())) {
          delete(folder, mark);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot delete the unused checkpoints in {}: {}", checkpoints, Causes.of(e));
    }
  }

  /// The mark goes last, so that a half-deleted folder never counts as a checkpoint's only copy.
  private static void delete(Path folder, Path mark) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (!file.equals(mark) && !file.equals(folder)) {
          Files.delete(file);
        }
      }
    }
    Files.delete(mark);
    Files.delete(folder);
  }
}
