package barnabas.client;

import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.UnusableCodecException;
import barnabas.world.InvalidSetting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of a producer. Keys and defaults are Kafka's.
///
/// @param acks `acks`: 0, 1, or -1 for all
/// @param batchBytes `batch.size`
/// @param lingerMs `linger.ms`
/// @param bufferBytes `buffer.memory`
/// @param requestBytesMax `max.request.size`
/// @param recordBytesMax `max.record.size`, which Kafka does not have; by default the smaller of
///   the last two. A record above those is buffered or sent alone
/// @param inFlightMax `max.in.flight.requests.per.connection`
/// @param compression `compression.type` and that codec's level
/// @param deliveryTimeoutMs `delivery.timeout.ms`
/// @param maxBlockMs `max.block.ms`: how long a record waits for its topic's metadata
/// @param idempotent `enable.idempotence`
/// @param createsTopics `allow.auto.create.topics`, which Kafka has only for consumers
/// @param transactional null without a `transactional.id`
public record ProducerSettings(
    ClientSettings client,
    short acks,
    int batchBytes,
    long lingerMs,
    long bufferBytes,
    int requestBytesMax,
    int recordBytesMax,
    int inFlightMax,
    CompressionChoice compression,
    long deliveryTimeoutMs,
    long maxBlockMs,
    boolean idempotent,
    boolean createsTopics,
    @Nullable Transactional transactional) {

  /// The additional settings of a transactional producer.
  ///
  /// @param id `transactional.id`
  /// @param timeoutMs `transaction.timeout.ms`
  /// @param versionMax `transaction.version.max`, which Kafka does not have: below 2, the older
  ///   protocol is used regardless of the cluster's level
  public record Transactional(String id, int timeoutMs, int versionMax) {}

  /// Brokers remember only this many batches per producer and partition.
  private static final int IDEMPOTENT_IN_FLIGHT_MAX = 5;

  /// Parses settings by their keys.
  ///
  /// @throws IllegalArgumentException naming the invalid key and the problem
  public static ProducerSettings of(Map<String, String> values) {
    return of(new SettingMap(values));
  }

  /// The given keys that are not producer settings, sorted.
  public static List<String> unknownKeys(Map<String, String> values) {
    SettingMap map = new SettingMap(values);
    of(map);
    return map.unread();
  }

  private static ProducerSettings of(SettingMap map) {
    short acks = acks(map.text("acks", "all"));
    int inFlightMax = map.number("max.in.flight.requests.per.connection", 5, 1);
    boolean fits = acks == -1 && inFlightMax <= IDEMPOTENT_IN_FLIGHT_MAX;
    boolean idempotent = map.flag("enable.idempotence", fits);
    if (idempotent && !fits) {
      throw new InvalidSetting(
          "enable.idempotence", ": needs acks=all and at most 5 requests in flight");
    }
    long bufferBytes = map.number("buffer.memory", 32L << 20, 0, Long.MAX_VALUE);
    int requestBytesMax = map.number("max.request.size", 1 << 20, 0);
    return new ProducerSettings(
        ClientSettings.of(map),
        acks,
        map.number("batch.size", 16_384, 0),
        map.number("linger.ms", 5, 0),
        bufferBytes,
        requestBytesMax,
        map.number("max.record.size", (int) Math.min(bufferBytes, requestBytesMax), 0),
        inFlightMax,
        compression(map),
        map.number("delivery.timeout.ms", 120_000, 1),
        map.number("max.block.ms", 60_000, 0, Long.MAX_VALUE),
        idempotent,
        map.flag("allow.auto.create.topics", true),
        transactional(map, idempotent));
  }

  private static @Nullable Transactional transactional(SettingMap map, boolean idempotent) {
    String id = map.text("transactional.id");
    int timeoutMs = map.number("transaction.timeout.ms", 60_000, 1);
    int versionMax = map.number("transaction.version.max", 2, 0);
    if (id == null) {
      return null;
    }
    if (id.isEmpty() || id.getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE) {
      throw new InvalidSetting("transactional.id", ": needs 1 to 32767 bytes");
    }
    if (!idempotent) {
      throw new InvalidSetting(
          "transactional.id",
          ": needs enable.idempotence, acks=all and at most 5 requests in flight");
    }
    return new Transactional(id, timeoutMs, versionMax);
  }

  private static short acks(String value) {
    return switch (value) {
      case "all", "-1" -> -1;
      case "0" -> 0;
      case "1" -> 1;
      default -> throw InvalidSetting.ofValue("acks", ": '" + value + "' is not all, 0 or 1");
    };
  }

  private static CompressionChoice compression(SettingMap map) {
    Compression type =
        map.choice("compression.type", Compression.NONE, List.of(Compression.values()));
    try {
      type.requireUsable();
    } catch (UnusableCodecException e) {
      throw InvalidSetting.ofValue("compression.type", ": " + e.getMessage()).causedBy(e);
    }
    CompressionChoice usual = CompressionChoice.of(type);
    int level =
        map.number("compression." + type.key() + ".level", usual.level(), Integer.MIN_VALUE);
    return new CompressionChoice(type, level);
  }
}
