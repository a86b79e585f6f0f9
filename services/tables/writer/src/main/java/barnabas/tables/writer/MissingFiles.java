package barnabas.tables.writer;

import static java.util.stream.Collectors.joining;

import barnabas.admin.text.ToolFailure;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.files.Cleanup;
import barnabas.tables.files.PinnedTable;
import barnabas.world.MissingObject;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.jspecify.annotations.Nullable;

/// Blocks a table while the warehouse lacks a file of its current snapshot, or of its error
/// table's. A resume removes both from the catalog, so that they are written again. Owned by the
/// thread of its table's current round.
final class MissingFiles {
  /// A check reads all manifests, and lists the table's folders.
  private static final long CHECK_INTERVAL_MS = 3_600_000;

  private final WriterContext context;

  /// The configs at the last check that has found all files; null if a check is due. A comparison,
  /// a resume and a take-over change them.
  private @Nullable TableConfig checkedConfig;

  private long checkedMs;

  MissingFiles(WriterContext context) {
    this.context = context;
  }

  /// The store's answer about a missing file; null if the failure has another cause.
  static @Nullable String named(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> null;
      case MissingObject missing -> "the warehouse's file " + missing.getMessage();
      default -> named(failure.getCause());
    };
  }

  /// Makes a check due if a missing file has caused the failure.
  void observe(Throwable failure) {
    if (named(failure) != null) {
      checkedConfig = null;
    }
  }

  /// Returns if no check is due, if the tables have their files, or once they are removed.
  ///
  /// @throws Blocked until the file is back, or the operator has accepted the loss
  void requireNone(TableConfig config, TopicBounds bounds, long nowMs) {
    if (config.equals(checkedConfig) && nowMs - checkedMs < CHECK_INTERVAL_MS) {
      return;
    }
    checkedConfig = null;
    String topic = config.topic();
    for (String name : List.of(context.names().rows(topic), context.names().errors(topic))) {
      String version = context.catalog().version(name);
      if (find(name, topic) instanceof String missing) {
        if (!version.equals(context.catalog().version(name))) {
          throw new CommitFailedException("%s has changed during the check of its files", name);
        }
        writeAgain(config, bounds, name, version, missing);
      }
    }
    checkedConfig = config;
    checkedMs = nowMs;
  }

  private @Nullable String find(String name, String topic) {
    try {
      if (context.catalog().load(name, topic) instanceof PinnedTable table) {
        new Cleanup(table).requireCurrentFiles();
      }
      return null;
    } catch (NotFoundException | UncheckedIOException e) {
      if (named(e) instanceof String missing) {
        return missing;
      }
      throw e;
    }
  }

  /// The token names the metadata file, so it accepts no later loss of files.
  private void writeAgain(
      TableConfig config, TopicBounds bounds, String broken, String version, String missing) {
    String rows = context.names().rows(config.topic());
    String errors = context.names().errors(config.topic());
    long deleted = bounds.starts().values().stream().mapToLong(each -> each).sum();
    String loss =
        "without the rows whose records the topic no longer has (retention or a trim has deleted %d offsets%s)"
            .formatted(deleted, config.isCompacted() ? ", and the topic is compacted" : "");
    if (!context.catalog().isBuiltIn()) {
      throw new ToolFailure(
          "%s; put it back, or drop %s and %s in their catalog, which writes the table again from the topic, %s"
              .formatted(missing, rows, errors, loss));
    }
    String token = "files-%08x".formatted(version.hashCode());
    if (!config.resumeToken().equals(token)) {
      throw new Blocked(
          "%s; the table continues if that file is put back; resuming writes the table again from the topic, in a new folder, %s; after a take-over, keep the old files, which may have the only copy of later rows: %s"
              .formatted(
                  missing,
                  loss,
                  Stream.of(rows, errors)
                      .map(context.log()::entry)
                      .filter(each -> !each.location().isEmpty())
                      .map(CatalogLog.Entry::folder)
                      .collect(joining(" and "))),
          token);
    }
    if (config.isFinalized()) {
      List.of(rows, errors).forEach(name -> context.log().noteFolder(context.log().entry(name)));
    }
    // The broken table goes last, so that a writer that crashes between the two finds it again.
    context.log().removeTable(broken.equals(rows) ? errors : rows);
    context.log().removeTable(broken);
  }
}
