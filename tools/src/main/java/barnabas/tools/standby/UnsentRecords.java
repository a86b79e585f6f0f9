package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.records.RecordJson;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.host.disk.HostFolder;
import barnabas.record.ControlMarker;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.tools.output.Json;
import barnabas.tools.transfer.BatchStream;
import barnabas.tools.transfer.TopicDefinition;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Finds the committed records of a diverged topic that the source lacks, and saves them in the
/// format of `produce --json`.
///
/// Those are the records after the common end, and the earlier records of transactions that were
/// committed here after that end and aborted by the promotion.
record UnsentRecords(Site site, SourceMarkers atSource, TopicDivergence divergence) {

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  /// Checks a folder before the cluster is closed, and does not create it.
  static void requireWritable(Path folder) {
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

  static Path fileOf(Path folder, TopicDivergence divergence) {
    return folder.resolve(divergence.topic().name() + ".jsonl");
  }

  long count() {
    return visit((_, _) -> {});
  }

  /// Writes `TOPIC.jsonl` and syncs it, unless there are no such records. It replaces no file.
  ///
  /// @return the number of records
  long save(Path folder) {
    Path file = fileOf(folder, divergence);
    try {
      Files.createDirectories(folder);
      Path draft = Files.createTempFile(folder, ".unsent", ".tmp");
      try {
        long count = write(draft);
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

  private long write(Path file) throws IOException {
    long count;
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      count =
          visit(
              (partition, record) -> {
                try {
                  out.write(
                      Json.of(RecordJson.of(partition, record, null, null, Json.Verbatim::new)));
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

  private long visit(BiConsumer<TopicPartition, Record> visitor) {
    TopicDefinition topic = divergence.topic();
    Map<TopicPartition, Long> starts = site.endpoint().startOffsets(topic.partitions());
    Map<TopicPartition, Long> ends = site.endpoint().endOffsets(topic.partitions());
    var count = new AtomicLong();
    for (TopicPartition partition : topic.partitions()) {
      int index = partition.partition();
      long from =
          Math.max(requireNonNull(starts.get(partition)), divergence.stableEnds().get(index));
      var range = new BatchStream.Range(from, requireNonNull(ends.get(partition)), false);
      Predicate<RecordBatch> isUnsent = unsent(partition, range);
      BatchStream.scan(
          site.endpoint(),
          topic,
          partition,
          range,
          batch -> {
            if (!batch.isControl() && isUnsent.test(batch)) {
              for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
                if (record.offset() >= from) {
                  visitor.accept(partition, record);
                  count.incrementAndGet();
                }
              }
            }
          });
    }
    return count.get();
  }

  private Predicate<RecordBatch> unsent(TopicPartition partition, BatchStream.Range range) {
    long commonEnd = divergence.commonEnds().get(partition.partition());
    Map<Long, NavigableMap<Long, ControlMarker>> markers = markers(partition, range);
    return batch -> {
      if (!batch.isTransactional()) {
        return batch.baseOffset() >= commonEnd;
      }
      Map.Entry<Long, ControlMarker> end =
          markers.getOrDefault(batch.producerId(), new TreeMap<>()).higherEntry(batch.baseOffset());
      return end != null
          && end.getValue().committed()
          && end.getKey() >= commonEnd
          && !(batch.baseOffset() < commonEnd
              && atSource.hasCommitted(divergence, partition, batch.producerId()));
    };
  }

  /// By producer and offset.
  private Map<Long, NavigableMap<Long, ControlMarker>> markers(
      TopicPartition partition, BatchStream.Range range) {
    Map<Long, NavigableMap<Long, ControlMarker>> all = new HashMap<>();
    BatchStream.scan(
        site.endpoint(),
        divergence.topic(),
        partition,
        range,
        batch -> {
          if (batch.isControl()) {
            ControlMarker.in(batch)
                .ifPresent(
                    marker ->
                        all.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
                            .put(batch.baseOffset(), marker));
          }
        });
    return all;
  }
}
