package barnabas.sql.service;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.topic.Ending;
import barnabas.sql.topic.PlainRecord;
import barnabas.sql.topic.SkippedRecords;
import barnabas.sql.topic.TimestampMerge;
import barnabas.sql.topic.Topics;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the latest record of each key in the catalogue's topic, in bounded memory. Release 0.2
/// could store more than fits in the heap.
record CatalogLog(Topics topics) {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogLog.class);

  /// The objects around an entry.
  private static final int OVERHEAD_BYTES = 256;

  /// No name that can be created today gives a longer key.
  private static final int KEY_LENGTH_MAX = 1_024;

  private static final int NAMED_MAX = 100;

  /// The location and size of a key's latest record.
  ///
  /// @param key possibly shortened
  private record Place(String key, long offset, long bytes, boolean longKey) {
    /// Lower ranks are loaded first. Queries and sources hold their own copies of types.
    int rank() {
      return key.startsWith("type/")
          ? 3
          : key.startsWith("source/") ? 2 : key.contains("/") ? 1 : 0;
    }
  }

  static long bytes(String key, ByteBuffer value) {
    return OVERHEAD_BYTES + key.length() + (long) value.remaining();
  }

  /// A key for the log.
  static String shortened(String key) {
    return key.length() <= KEY_LENGTH_MAX ? key : key.substring(0, 100) + "…";
  }

  /// The end offsets of the committed changes.
  Map<TopicPartition, Long> ends() {
    return Topics.await(topics.ends(topics.require(Catalog.TOPIC).partitions()));
  }

  /// Delivers the newest record of each key that has a value. If these take more than `bytesMax`,
  /// it leaves out those with overlong keys, then types, sources and queries, the largest first.
  /// They stay in the topic.
  ///
  /// @return the keys that are left out, shortened
  Set<String> read(Map<TopicPartition, Long> ends, long bytesMax, Consumer<Received> action) {
    Map<String, Place> newest = new HashMap<>();
    scan(
        ends,
        record -> {
          String key = String.valueOf(record.keyText());
          boolean longKey = key.length() > KEY_LENGTH_MAX;
          ByteBuffer value = record.value();
          // A placeholder is no tombstone, and never fits.
          Place place =
              SkippedRecords.problem(record) != null
                  ? new Place(shortened(key), record.offset(), bytesMax + 1, longKey)
                  : value == null
                      ? null
                      : new Place(shortened(key), record.offset(), bytes(key, value), longKey);
          newest.compute(
              longKey
                  ? UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString()
                  : key,
              (_, _) -> place);
        });
    Set<Long> offsets = choose(List.copyOf(newest.values()), bytesMax);
    scan(
        ends,
        record -> {
          if (offsets.contains(record.offset())) {
            action.accept(record);
          }
        });
    return newest.values().stream()
        .filter(place -> !offsets.contains(place.offset))
        .map(Place::key)
        .collect(Collectors.toSet());
  }

  private static Set<Long> choose(List<Place> places, long bytesMax) {
    long allBytes = places.stream().mapToLong(Place::bytes).sum();
    Set<Long> offsets = new HashSet<>();
    List<String> leftOut = new ArrayList<>();
    long leftBytes = bytesMax;
    for (Place place :
        places.stream()
            .sorted(
                Comparator.comparingInt(Place::rank)
                    .thenComparingLong(Place::bytes)
                    .thenComparingLong(Place::offset))
            .toList()) {
      if (place.bytes <= leftBytes && (allBytes <= bytesMax || !place.longKey)) {
        leftBytes -= place.bytes;
        offsets.add(place.offset);
      } else if (leftOut.size() < NAMED_MAX) {
        leftOut.add(place.key);
      }
    }
    if (allBytes > bytesMax) {
      LOG.error(
          "the topic {} has {} MiB of entries, and this heap holds {} MiB. {} are left"
              + " out but not deleted; a larger -Xmx in sql.jvm.options loads them. Among them: {}",
          Catalog.TOPIC,
          allBytes >> 20,
          bytesMax >> 20,
          places.size() - offsets.size(),
          leftOut);
    }
    return offsets;
  }

  private void scan(Map<TopicPartition, Long> ends, Consumer<Received> action) {
    try (var merge =
        new TimestampMerge<>(
            topics, topics.starts(ends.keySet()), ends, Ending.STOPS, PlainRecord::new)) {
      while (merge.await() instanceof PlainRecord(Received record)) {
        action.accept(record);
      }
    }
  }
}
