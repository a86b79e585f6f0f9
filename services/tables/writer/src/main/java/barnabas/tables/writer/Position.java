package barnabas.tables.writer;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CommittedOffset;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The records that a topic's two tables have. It is a part of each commit (docs/format/tables.md).
///
/// @param offsets the next one of each partition
/// @param epochs the leader epoch of each partition's last record; -1 if unknown
/// @param completeMs the tables lack no tombstone from before this time; only release 0.4 reads it
/// @param errorFiles the sizes of the files that this commit adds to the error table, by location
/// @param compacted for each partition, the offset before which compaction has lost nothing that
///   the table should have; empty in a commit of release 0.4
/// @param formerIds the topic's config `import.former.ids`
/// @param rewound whether the table has rows of records that a restore or an unclean election has
///   taken from its topic
/// @param behindSince the offsets from which on a table with keys has read without reaching the
///   topic's end; empty if this commit has reached it
record Position(
    int format,
    String topicId,
    List<Long> offsets,
    List<Integer> epochs,
    long completeMs,
    Map<String, Long> errorFiles,
    List<Long> compacted,
    String formerIds,
    boolean rewound,
    List<Long> behindSince) {
  static final int FORMAT = 1;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  Position {
    compacted = requireNonNullElse(compacted, List.of());
    formerIds = requireNonNullElse(formerIds, "");
    behindSince = requireNonNullElse(behindSince, List.of());
  }

  /// @param text empty for a new table
  static Position parse(String text) {
    if (text.isEmpty()) {
      return new Position(
          FORMAT,
          "",
          List.of(),
          List.of(),
          System.currentTimeMillis(),
          Map.of(),
          List.of(),
          "",
          false,
          List.of());
    }
    try {
      if (JSON.readTree(text).path("format").asInt() > FORMAT) {
        throw new ToolFailure("a later release has written this table");
      }
      Position position = JSON.readValue(text, Position.class);
      if (position == null || position.format != FORMAT || !position.isComplete()) {
        throw new IOException("a field is missing");
      }
      return position;
    } catch (IOException e) {
      throw new UncheckedIOException("the table's position is malformed", e);
    }
  }

  String text() {
    return JSON.valueToTree(this).toString();
  }

  long compacted(int partition) {
    return partition < compacted.size() ? compacted.get(partition) : 0;
  }

  /// By partition, as the table's group commits it. The epochs let a hold notice an unclean
  /// election.
  List<CommittedOffset> committed() {
    return IntStream.range(0, offsets.size())
        .mapToObj(i -> new CommittedOffset(offsets.get(i), epochs.get(i), ""))
        .toList();
  }

  /// Whether a commit with this position would tell nothing new after one with the other.
  boolean repeats(Position other) {
    return topicId.equals(other.topicId)
        && offsets.equals(other.offsets)
        && epochs.equals(other.epochs)
        && formerIds.equals(other.formerIds);
  }

  /// The position that is at most at these offsets.
  Position atMost(long[] ends) {
    List<Long> lower = new ArrayList<>(offsets);
    List<Integer> known = new ArrayList<>(epochs);
    List<Long> harmless = new ArrayList<>();
    for (int i = 0; i < offsets.size(); i++) {
      harmless.add(compacted(i));
      if (ends[i] < offsets.get(i)) {
        lower.set(i, ends[i]);
        known.set(i, -1);
        harmless.set(i, Math.min(ends[i], compacted(i)));
      }
    }
    return new Position(
        format,
        topicId,
        lower,
        known,
        completeMs,
        Map.of(),
        harmless,
        formerIds,
        rewound,
        behindSince);
  }

  Position withBehindSince(List<Long> since) {
    return new Position(
        format,
        topicId,
        offsets,
        epochs,
        completeMs,
        errorFiles,
        compacted,
        formerIds,
        rewound,
        since);
  }

  private boolean isComplete() {
    return Stream.of(topicId, offsets, epochs, errorFiles).allMatch(Objects::nonNull)
        && Stream.of(offsets, epochs, compacted, behindSince, errorFiles.values())
            .flatMap(Collection::stream)
            .allMatch(Objects::nonNull)
        && offsets.size() == epochs.size();
  }
}
