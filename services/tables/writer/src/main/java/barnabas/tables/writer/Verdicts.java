package barnabas.tables.writer;

import barnabas.client.TopicPartition;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.files.KeyIndex;
import barnabas.tables.files.SortedEntries;
import barnabas.tables.files.Upserts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Judges the sorted entries of a [Comparison]. A *group* has the entries of one key in one
/// partition, or of one offset. A key's newest group must have the row of its newest record, and
/// the key must have no other row. Owned by one thread.
final class Verdicts {
  private static final int EXAMPLES_MAX = 10;

  /// An entry's key ends with its partition, its offset and a sequence number.
  private static final int SUFFIX_BYTES = Integer.BYTES + 2 * Long.BYTES;

  private final String topic;
  private final boolean hasKeys;
  private final List<Long> ends;
  private final List<String> examples = new ArrayList<>();
  private long rows;
  private long errors;
  private long unchecked;
  private long differences;
  private boolean isLowerBound;

  /// The meaning of an entry.
  enum Kind {
    /// A row of the table, with its hash.
    ROW,
    ERROR_ROW,
    /// A record, with the hash of the row that it gives.
    RECORD,
    TOMBSTONE,
    /// A record that does not fit, and is in the error table.
    REJECTED,
    /// A record that does not fit, and is not in the error table.
    LOST,
    /// A record that the table has not reached.
    LATER
  }

  private static final class Group {
    private final byte[] key;
    private final int partition;

    /// Of its newest record or row.
    private long micros = Long.MIN_VALUE;

    private long rowCount;
    private long rowOffset;
    private long rowHash;
    private boolean hasLaterRecord;

    /// Of the newest record that the table has reached; -1 without one.
    private long recordOffset = -1;

    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    private final List<Long> hashes = new ArrayList<>();

    Group(byte[] key) {
      this.key = key;
      partition = partitionOf(key);
    }

    static int partitionOf(byte[] key) {
      return ByteBuffer.wrap(key).getInt(key.length - SUFFIX_BYTES);
    }

    Group newer(Group other) {
      return Upserts.isNewer(partition, micros, other.partition, other.micros) ? this : other;
    }

    boolean hasKeyOf(byte[] other) {
      return Arrays.equals(
          key, 0, key.length - SUFFIX_BYTES, other, 0, other.length - SUFFIX_BYTES);
    }

    void add(long offset, Kind kind, long hash, long entryMicros) {
      micros = kind == Kind.LATER ? micros : entryMicros;
      switch (kind) {
        case ROW -> {
          rowCount++;
          rowOffset = offset;
          rowHash = hash;
        }
        case LATER -> hasLaterRecord = true;
        case ERROR_ROW -> {}
        case RECORD, TOMBSTONE, REJECTED, LOST -> {
          if (offset > recordOffset) {
            recordOffset = offset;
            kinds.clear();
            hashes.clear();
          }
          kinds.add(kind);
          if (kind == Kind.RECORD) {
            hashes.add(hash);
          }
        }
      }
    }
  }

  /// @param ends the table's position
  Verdicts(String topic, boolean hasKeys, List<Long> ends) {
    this.topic = topic;
    this.hasKeys = hasKeys;
    this.ends = ends;
  }

  /// Sorts by group, and within a group by offset.
  ///
  /// @param key null if the offset is the group
  static byte[] entryKey(int partition, @Nullable ByteBuffer key, long offset, long sequence) {
    ByteBuffer group =
        key == null
            ? ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(partition)
                .putLong(offset)
                .flip()
            : KeyIndex.keyOf(key);
    return ByteBuffer.allocate(1 + group.remaining() + SUFFIX_BYTES)
        .put((byte) (key == null ? 0 : group.remaining()))
        .put(group)
        .putInt(partition)
        .putLong(offset)
        .putLong(sequence)
        .array();
  }

  /// @param bounds the topic's, after its records were read
  TableStatus.Verification judge(
      SortedEntries entries, TopicBounds bounds, long uncompared, String token) {
    List<Group> open = new ArrayList<>();
    entries.forEach(
        (key, kind, hash, micros) -> {
          if (!open.isEmpty() && !open.getFirst().hasKeyOf(key)) {
            judge(open, bounds);
            open.clear();
          }
          if (open.isEmpty() || open.getLast().partition != Group.partitionOf(key)) {
            open.add(new Group(key));
          }
          long offset = ByteBuffer.wrap(key).getLong(key.length - 2 * Long.BYTES);
          open.getLast().add(offset, Kind.values()[kind], hash, micros);
        });
    if (!open.isEmpty()) {
      judge(open, bounds);
    }
    return new TableStatus.Verification(
        token, rows, errors, unchecked, uncompared, differences, List.copyOf(examples), "");
  }

  /// The table may already have applied later records, so their keys need no row.
  void takePositionAsLowerBound() {
    isLowerBound = true;
  }

  void differ(String example) {
    differences++;
    if (examples.size() < EXAMPLES_MAX) {
      examples.add(example);
    }
  }

  private void judge(List<Group> ofKey, TopicBounds bounds) {
    Group newest = ofKey.stream().reduce(Group::newer).orElseThrow();
    for (Group each : ofKey) {
      newest.hasLaterRecord |= each.hasLaterRecord;
      if (each.partition != newest.partition && each.rowCount > 0) {
        differ(
            "offset %d of %s: its row is outdated by a record of partition %d"
                .formatted(
                    each.rowOffset, new TopicPartition(topic, each.partition), newest.partition));
      }
    }
    judge(newest, bounds);
  }

  private void judge(Group group, TopicBounds bounds) {
    var partition = new TopicPartition(topic, group.partition);
    long offset = group.rowCount > 0 ? group.rowOffset : group.recordOffset;
    String fault =
        group.rowCount > 1
            ? (hasKeys ? "its key has " : "it has ") + group.rowCount + " rows"
            : group.rowCount == 1 ? faultOfRow(group, partition, bounds) : faultWithoutRow(group);
    if (fault != null) {
      differ("offset %d of %s: %s".formatted(offset, partition, fault));
    }
  }

  private @Nullable String faultOfRow(Group group, TopicPartition partition, TopicBounds bounds) {
    int index = partition.partition();
    if (index < 0 || index >= ends.size() || group.rowOffset >= ends.get(index)) {
      return "a row names it, but the table has read no such record";
    } else if (group.recordOffset > group.rowOffset) {
      return "its row is outdated by offset " + group.recordOffset;
    } else if (group.recordOffset == group.rowOffset) {
      if (!group.hashes.contains(group.rowHash)) {
        return "its row has other values";
      }
      rows++;
    } else if (hasKeys
        && !group.hasLaterRecord
        && group.rowOffset >= bounds.starts().getOrDefault(partition, 0L)) {
      return "it has a row, but the topic no longer has it, as after a tombstone";
    } else {
      unchecked++;
    }
    return null;
  }

  private @Nullable String faultWithoutRow(Group group) {
    if (group.kinds.contains(Kind.REJECTED)) {
      errors++;
    } else if (group.recordOffset >= 0
        && !group.kinds.contains(Kind.TOMBSTONE)
        && !(isLowerBound && group.hasLaterRecord)) {
      return group.kinds.contains(Kind.RECORD) ? "it has no row" : "it is in neither table";
    }
    return null;
  }
}
