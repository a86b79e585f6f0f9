package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.KeyLocations;
import barnabas.admin.records.Retention;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ClientSettings;
import barnabas.client.ProducerRecord;
import barnabas.tools.connection.ConnectionOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  private @Nullable KeyLocations keys;

  TargetTopic(ConnectionOptions connecting, String name, boolean byHash, boolean allowsExpired) {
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
        placed.addAll(keys().place(record));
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

  private KeyLocations keys() {
    if (keys == null) {
      keys =
          KeyLocations.find(admin(), name, _ -> true, () -> true, "give --partition, or --by-hash");
    }
    return keys;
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
