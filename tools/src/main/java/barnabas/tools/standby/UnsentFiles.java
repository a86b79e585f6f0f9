package barnabas.tools.standby;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.records.RecordJson;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.standby.Site;
import barnabas.copy.standby.TopicDivergence;
import barnabas.copy.standby.UnsentRecords;
import barnabas.copy.standby.UnsentSchemas;
import barnabas.host.disk.HostFolder;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.tools.output.Json;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Supplier;

/// The folder in which a rejoin saves unsent records, in the format of `produce --json`.
record UnsentFiles(Path folder) {
  /// Refuses a folder that a rejoin might fail on after it has closed the cluster. A closed
  /// cluster's files may be those of an interrupted run, which [#save] compares.
  void requireUsable(Site site, Supplier<List<TopicDivergence>> plan) {
    requireWritable();
    if (!Files.exists(folder) || site.state().role() == Role.CLOSED) {
      return;
    }
    for (TopicDivergence each : plan.get()) {
      Path file = fileOf(each);
      if (each.hasDiverged() && Files.exists(file)) {
        throw new ToolFailure(file + " exists, and is not replaced; give --save another folder");
      }
    }
  }

  /// Checks a folder before the cluster is closed, and does not create it.
  private void requireWritable() {
    Path existing = folder.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() instanceof Path parent) {
      existing = parent;
    }
    if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
      throw new ToolFailure(
          "%s is not a folder that this user can write to; give another with --save"
              .formatted(existing));
    }
  }

  Path fileOf(TopicDivergence divergence) {
    return folder.resolve(divergence.topic().name() + ".jsonl");
  }

  /// Writes `TOPIC.jsonl` and syncs it, unless there are no such records. It replaces no file.
  ///
  /// @return the number of records
  long save(UnsentRecords records, UnsentSchemas schemas) {
    Path file = fileOf(records.divergence());
    try {
      Files.createDirectories(folder);
      Path draft = Files.createTempFile(folder, ".unsent", ".tmp");
      try {
        long count = write(records, schemas, draft);
        if (count > 0 && !Files.exists(file)) {
          Files.move(draft, file);
        } else if (count > 0 && Files.mismatch(draft, file) >= 0) {
          throw new ToolFailure(file + " has other records; give --save another folder");
        }
        HostFolder.syncFolder(folder);
        HostFolder.syncFolder(requireNonNullElse(folder.toAbsolutePath().getParent(), folder));
        return count;
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException | UncheckedIOException e) {
      throw new ToolFailure("%s can't be written, so nothing was deleted: %s".formatted(file, e));
    }
  }

  private static long write(UnsentRecords records, UnsentSchemas schemas, Path file)
      throws IOException {
    long count;
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      count =
          records.visit(
              (partition, record) -> {
                try {
                  out.write(
                      Json.of(
                          RecordJson.of(
                              partition,
                              schemas.translated(partition.topic(), record),
                              null,
                              null,
                              Json.Verbatim::new)));
                  out.write('\n');
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    return count;
  }
}
