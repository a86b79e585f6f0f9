package barnabas.tools.records;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.KeyLocations;
import barnabas.admin.records.Retention;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ClientSettings;
import barnabas.client.ProducerRecord;
import barnabas.tools.connection.ConnectionOptions;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The topic of `produce`: refuses the records that its retention would delete at once, and sends
/// keys to the partitions that have them. It asks the brokers only when a record needs that. Owned
/// by the command's thread.
final class TargetTopic implements AutoCloseable {

  private final ConnectionOptions connecting;
  private final String name;
  private final boolean byHash;
  private final boolean allowsExpired;
  private @Nullable BlockingAdmin admin;
  private @Nullable Retention retention;
  private final Supplier<Set<ByteBuffer>> expectedKeys;

  /// The keys of the first look-up. A short input needs no second one, for all other keys.
  private final Set<ByteBuffer> firstKeys = new HashSet<>();

  private @Nullable KeyLocations ofFirstKeys;
  private @Nullable KeyLocations ofOtherKeys;

  /// @param expectedKeys the input's keys, as far as they are known beforehand
  TargetTopic(
      ConnectionOptions connecting,
      String name,
      boolean byHash,
      boolean allowsExpired,
      Supplier<Set<ByteBuffer>> expectedKeys) {
    this.expectedKeys = expectedKeys;
    this.connecting = connecting;
    this.name = name;
    this.byHash = byHash;
    this.allowsExpired = allowsExpired;
  }

  /// The records to send in place of these.
  ///
  /// @throws ToolFailure if one of them would be lost, or would not replace its key's value
  List<ProducerRecord> prepare(List<ProducerRecord> records) {
    long nowMs = System.currentTimeMillis();
    List<ProducerRecord> placed = new ArrayList<>(records.size());
    for (ProducerRecord record : records) {
      if (!allowsExpired && record.timestampMs() >= 0) {
        requireRetained(record.timestampMs(), nowMs);
      }
      if (byHash || !KeyLocations.isPlacedByKey(record)) {
        placed.add(record);
      } else {
        placed.addAll(locations(record, records).place(record));
      }
    }
    return placed;
  }

  private void requireRetained(long timestampMs, long nowMs) {
    if (retention == null) {
      retention = Retention.forProducer(admin(), name);
    }
    if (retention.expiresOnArrival(timestampMs, nowMs)) {
      throw new ToolFailure(
          "retention would delete the record of %s at once; './barnabas topics %s %s --config retention.ms=-1' keeps such records, and --allow-expired writes them anyway"
              .formatted(
                  Instant.ofEpochMilli(timestampMs),
                  Lookups.topic(admin(), name) == null ? "create" : "alter",
                  name));
    }
  }

  /// The keys that choose a partition.
  static Set<ByteBuffer> keysOf(List<ProducerRecord> records) {
    return records.stream()
        .filter(KeyLocations::isPlacedByKey)
        .map(record -> requireNonNull(record.key()).duplicate())
        .collect(Collectors.toSet());
  }

  private KeyLocations locations(ProducerRecord record, List<ProducerRecord> chunk) {
    if (ofFirstKeys == null) {
      firstKeys.addAll(keysOf(chunk));
      firstKeys.addAll(expectedKeys.get());
      ofFirstKeys = find(firstKeys::contains);
    }
    if (ofFirstKeys.equals(KeyLocations.NONE) || firstKeys.contains(record.key())) {
      return ofFirstKeys;
    }
    if (ofOtherKeys == null) {
      ofOtherKeys = find(key -> !firstKeys.contains(key));
    }
    return ofOtherKeys;
  }

  private KeyLocations find(Predicate<ByteBuffer> wanted) {
    return KeyLocations.find(admin(), name, wanted, () -> true, "give --partition, or --by-hash");
  }

  private BlockingAdmin admin() {
    if (admin == null) {
      // The producer's own settings, such as -X acks=1, are no mistake here.
      ClientSettings settings = connecting.settings(Map.of(), ClientSettings::of, _ -> List.of());
      admin = new BlockingAdmin(connecting.loop(), settings, true);
    }
    return admin;
  }

  @Override
  public void close() {
    if (admin != null) {
      admin.close();
    }
  }
}
