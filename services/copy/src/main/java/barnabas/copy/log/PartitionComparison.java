package barnabas.copy.log;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Compares a partition with its copy, record by record: offsets, timestamps, keys, values and
/// headers. Owned by one thread.
///
/// Each side compacts by itself. So in a compacted topic, a record may be on one side only, if a
/// later one replaces or deletes it.
public final class PartitionComparison {
  /// Enough to include a record before some markers.
  private static final int LAST_OFFSETS = 10;

  private final Endpoint source;
  private final Endpoint target;
  private final TopicPartition partition;
  private final TopicDefinition original;
  private final TopicDefinition copy;

  /// The offsets of the records that only one side has and nothing has replaced, by key hash.
  private final Map<Long, Long> onlyAtSource = new HashMap<>();

  private final Map<Long, Long> onlyHere = new HashMap<>();
  private long records;

  /// Whether a gap counts as compaction, whatever the topic's policy is now.
  private boolean acceptsGaps;

  public PartitionComparison(
      Endpoint source,
      Endpoint target,
      TopicPartition partition,
      TopicDefinition original,
      TopicDefinition copy) {
    this.source = source;
    this.target = target;
    this.partition = partition;
    this.original = original;
    this.copy = copy;
  }

  /// The first difference among the last records before `end`; null if there is none.
  public @Nullable String ofLastRecords(long start, long end) {
    acceptsGaps = true;
    try {
      String difference =
          compare(new BatchStream.Range(Math.max(start, end - LAST_OFFSETS), end, false));
      if (difference != null || isCompacted() || onlyAtSource.isEmpty()) {
        return difference;
      }
      forgetReplaced(
          atSource(
              new BatchStream.Range(end, offset(source.stableOffsets(List.of(partition))), true)),
          onlyAtSource);
      return onlyAtSource.isEmpty() ? null : unreplaced();
    } catch (BatchStream.Deleted _) {
      // Records that are gone can't contradict the copy.
      return null;
    }
  }

  /// Why an interrupted copy can't continue at its `end`; null if it can.
  ///
  /// If the source's compaction has passed that offset, it may have removed tombstones or abort
  /// markers that were not copied. So all keys are compared then.
  ///
  /// @param until the end of the search for such a compaction
  public @Nullable String beforeContinuing(long start, long end, long until) {

    String difference = ofLastRecords(start, end);
    if (difference != null || start >= end) {
      return difference;
    }

    try {
      if (onlyHere.isEmpty() && !atSource(new BatchStream.Range(end, until, false)).findGap()) {
        return null;
      }
      onlyAtSource.clear();
      onlyHere.clear();
      long stable = Math.clamp(offset(target.stableOffsets(List.of(partition))), start, end);
      difference = compare(new BatchStream.Range(start, stable, true));
      if (difference == null) {
        difference = compare(new BatchStream.Range(stable, end, false));
      }
      long sourceStable = offset(source.stableOffsets(List.of(partition)));
      forgetReplaced(atSource(new BatchStream.Range(end, sourceStable, true)), onlyHere);
      onlyAtSource.clear();
      return difference == null ? unreplaced() : difference;
    } catch (BatchStream.Deleted _) {
      throw new ToolFailure(
          ErrorCode.OFFSET_NOT_AVAILABLE,
          partition + ": records were deleted while they were compared");
    }
  }

  /// The first difference among the committed records; null if there is none.
  public @Nullable String ofAll(LongAdder progress) {
    while (true) {
      long sourceStart = offset(source.startOffsets(List.of(partition)));
      long targetStart = offset(target.startOffsets(List.of(partition)));
      long targetEnd = offset(target.stableOffsets(List.of(partition)));
      long sourceEnd = offset(source.stableOffsets(List.of(partition)));
      long start = Math.max(sourceStart, targetStart);
      try {
        String difference =
            compare(new BatchStream.Range(start, Math.min(sourceEnd, targetEnd), true));
        progress.add(records);
        if (difference != null) {
          return difference;
        } else if (targetStart > offset(source.startOffsets(List.of(partition)))) {
          return "offsets %d to %d are deleted here".formatted(sourceStart, targetStart - 1);
        } else if (targetEnd < sourceEnd) {
          return "offsets %d to %d are not copied yet".formatted(targetEnd, sourceEnd - 1);
        } else if (targetEnd > sourceEnd && !copy.importSource().isEmpty()) {
          return "offsets %d to %d are missing at the source".formatted(sourceEnd, targetEnd - 1);
        }
        forgetReplaced(
            new BatchStream(
                target,
                partition,
                copy.topicId(),
                new BatchStream.Range(sourceEnd, targetEnd, true)),
            onlyAtSource);
        return unreplaced();
      } catch (BatchStream.Deleted _) {
        records = 0;
        onlyAtSource.clear();
        onlyHere.clear();
      }
    }
  }

  /// The later records of one side may have replaced those that only the other side has.
  private static void forgetReplaced(BatchStream later, Map<Long, Long> unmatched)
      throws BatchStream.Deleted {
    while (!unmatched.isEmpty() && later.record() instanceof Record record) {
      if (record.key() instanceof ByteBuffer key) {
        unmatched.remove(hash(key));
      }
      later.skipRecord();
    }
  }

  private BatchStream atSource(BatchStream.Range range) {
    return new BatchStream(source, partition, original.topicId(), range);
  }

  private boolean isCompacted() {
    return original.hasPolicy("compact") || copy.hasPolicy("compact");
  }

  private boolean mayHaveCompacted(BatchStream side, Record record) {
    return isCompacted() || (acceptsGaps && record.key() != null && side.sawGap());
  }

  private long offset(Map<TopicPartition, Long> offsets) {
    return requireNonNull(offsets.get(partition));
  }

  private @Nullable String compare(BatchStream.Range range) throws BatchStream.Deleted {
    BatchStream there = atSource(range);
    var here = new BatchStream(target, partition, copy.topicId(), range);

    while (true) {
      if (onlyAtSource.isEmpty() && onlyHere.isEmpty() && skipEqualBatches(there, here)) {
        continue;
      }
      Record left = there.record();
      Record right = here.record();
      long leftOffset = left == null ? Long.MAX_VALUE : left.offset();
      long rightOffset = right == null ? Long.MAX_VALUE : right.offset();
      if (left != null && leftOffset < rightOffset) {
        if (!mayHaveCompacted(here, left)) {
          return "offset " + leftOffset + " is missing here";
        }
        noteUnmatched(left, onlyAtSource);
        there.skipRecord();
      } else if (right != null && rightOffset < leftOffset) {
        if (!mayHaveCompacted(there, right)) {
          return "offset " + rightOffset + " is missing at the source";
        }
        noteUnmatched(right, onlyHere);
        here.skipRecord();
      } else if (left == null) {
        return null;
      } else if (!left.equals(right)) {
        return "the records at offset " + leftOffset + " differ";
      } else {
        noteMatched(left);
        there.skipRecord();
        here.skipRecord();
      }
    }
  }

  /// Batches with the same content need not be decoded.
  private boolean skipEqualBatches(BatchStream there, BatchStream here) throws BatchStream.Deleted {
    RecordBatch left = there.wholeBatch();
    RecordBatch right = here.wholeBatch();
    if (left == null || right == null || !left.hasSameContent(right)) {
      return false;
    }
    records += Math.min(there.skipBatch(), here.skipBatch());
    return true;
  }

  private void noteMatched(Record record) {
    records++;
    if (record.key() instanceof ByteBuffer key && !(onlyAtSource.isEmpty() && onlyHere.isEmpty())) {
      long hash = hash(key);
      onlyAtSource.remove(hash);
      onlyHere.remove(hash);
    }
  }

  private static void noteUnmatched(Record record, Map<Long, Long> unmatched) {
    if (record.key() instanceof ByteBuffer key) {
      if (record.value() == null) {
        unmatched.remove(hash(key));
      } else {
        unmatched.put(hash(key), record.offset());
      }
    }
  }

  private @Nullable String unreplaced() {
    if (!onlyAtSource.isEmpty()) {
      return "offset " + Collections.min(onlyAtSource.values()) + " is missing here";
    }
    return onlyHere.isEmpty()
        ? null
        : "the key of offset " + Collections.min(onlyHere.values()) + " is deleted at the source";
  }

  private static long hash(ByteBuffer key) {
    var checksum = new CRC32C();
    checksum.update(key.duplicate());
    return (checksum.getValue() << Integer.SIZE) | Integer.toUnsignedLong(key.hashCode());
  }
}
