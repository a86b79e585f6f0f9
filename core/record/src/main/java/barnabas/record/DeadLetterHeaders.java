package barnabas.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The headers of a share group's dead letter. Their values are text.
public final class DeadLetterHeaders {
  /// The prefix of Kafka's (KIP-1191). A dead-letter topic may end with this in place of having the
  /// brokers' prefix, so that its name can begin with a team's own prefix.
  public static final String TOPIC_SUFFIX = ".dlq";

  private static final String KAFKA = "__dlq.errors.";

  private static final String OWN = "__barnabas.dlq.";

  public static final String TOPIC = KAFKA + "topic";
  public static final String PARTITION = KAFKA + "partition";
  public static final String OFFSET = KAFKA + "offset";
  public static final String GROUP = KAFKA + "group";
  public static final String DELIVERY_COUNT = KAFKA + "delivery.count";
  public static final String MESSAGE = KAFKA + "message";

  /// `rejected`, `released` or `timed out`.
  public static final String LAST_FAILURE = OWN + "last.failure";

  /// For a letter without a copy, the id of the record's topic, which a new topic with that name
  /// does not have.
  public static final String TOPIC_ID = OWN + "topic.id";

  /// For such a letter, the leader epoch of the record's partition. A record of a later epoch has
  /// only reused the offset.
  public static final String LEADER_EPOCH = OWN + "leader.epoch";

  /// For such a letter, the [#checksum] of its record, or empty if that was unreadable. It
  /// identifies the record in a restored or imported topic, which has other leader epochs.
  public static final String CHECKSUM = OWN + "checksum";

  /// Why the letter has no copy of its record, although its group wants one.
  public static final String OMITTED = OWN + "omitted";

  /// The largest batch of letters. Letters are not compressed, so they may be larger than their
  /// records.
  public static final int BATCH_BYTES_MAX = 7 << 20;

  private DeadLetterHeaders() {}

  /// The CRC-32C of a record's key, value and headers, each after its length, in hexadecimal.
  public static String checksum(Record record) {
    var crc = new CRC32C();
    update(crc, record.key());
    update(crc, record.value());
    for (Header header : record.headers()) {
      update(crc, StandardCharsets.UTF_8.encode(header.key()));
      update(crc, header.value());
    }
    return Long.toHexString(crc.getValue());
  }

  private static void update(CRC32C crc, @Nullable ByteBuffer bytes) {
    crc.update(
        ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes == null ? -1 : bytes.remaining()));
    if (bytes != null) {
      crc.update(bytes.duplicate());
    }
  }

  /// Whether a header is one of these.
  public static boolean isOne(String name) {
    return name.startsWith(KAFKA) || name.startsWith(OWN);
  }
}
