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
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.TopicDefinition;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Finds the committed records of a diverged topic that the source lacks, and saves them in the
/// format of `produce --json`.
///
/// Those are the records after the common end, and the earlier records of transactions that were
/// committed here after that end and aborted by the promotion.
record UnsentRecords(Site site, Site source, TopicDivergence divergence) {

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  /// A promotion writes one marker for each open transaction, directly at the common end.
  private static final int PROMOTION_MARKERS_MAX = 100_000;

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

  long count() {
    return visit((_, _) -> {});
  }

  /// Writes `TOPIC.jsonl` and syncs it, unless there are no such records. It replaces no file.
  ///
  /// @return the number of records
  long save(Path folder) {
    Path file = folder.resolve(divergence.topic().name() + ".jsonl");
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
    Map<Long, NavigableMap<Long, ControlMarker>> markers =
        markers(site.endpoint(), divergence.topic(), partition, range);
    Set<Long> committedThere =
        range.from() < commonEnd ? committedAtSource(partition, commonEnd) : Set.of();
    return batch -> {
      if (!batch.isTransactional()) {
        return batch.baseOffset() >= commonEnd;
      }
      Map.Entry<Long, ControlMarker> end =
          markers.getOrDefault(batch.producerId(), new TreeMap<>()).higherEntry(batch.baseOffset());
      return end != null
          && end.getValue().committed()
          && end.getKey() >= commonEnd
          && !(batch.baseOffset() < commonEnd && committedThere.contains(batch.producerId()));
    };
  }

  /// The producers whose open transactions the source has committed after the common end.
  private Set<Long> committedAtSource(TopicPartition partition, long commonEnd) {
    Endpoint cluster = source.endpoint();
    long start = requireNonNull(cluster.startOffsets(List.of(partition)).get(partition));
    long end = requireNonNull(cluster.endOffsets(List.of(partition)).get(partition));
    if (start > commonEnd) {
      site.notes()
          .add(
              "the source has deleted its records of %s since the promotion, so the saved records may repeat a transaction that it had committed"
                  .formatted(partition));
      return Set.of();
    }
    var range =
        new BatchStream.Range(commonEnd, Math.min(end, commonEnd + PROMOTION_MARKERS_MAX), false);
    Set<Long> committed = new HashSet<>();
    markers(cluster, requireNonNull(divergence.atSource()), partition, range)
        .forEach(
            (producerId, own) -> {
              if (own.firstEntry().getValue().committed()) {
                committed.add(producerId);
              }
            });
    return committed;
  }

  /// By producer and offset.
  private static Map<Long, NavigableMap<Long, ControlMarker>> markers(
      Endpoint cluster, TopicDefinition topic, TopicPartition partition, BatchStream.Range range) {
    Map<Long, NavigableMap<Long, ControlMarker>> all = new HashMap<>();
    BatchStream.scan(
        cluster,
        topic,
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
