package barnabas.admin.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.records.SchemaFraming;
import barnabas.admin.text.Utf8;
import barnabas.client.TopicPartition;
import barnabas.record.DeadLetterHeaders;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.RecordDecoder;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A record of a dead-letter topic.
///
/// @param id its place in that topic, as `PARTITION-OFFSET`
/// @param topic with `partition` and `offset`, where the record was
/// @param reason rejected, released or timed out: how its last attempt has ended
/// @param key the start of its text or decoded JSON, or of its Base64 after `base64:`; null if it
///   has none or was not copied
/// @param omitted why it has no copy although its queue wants one; else null
/// @param resent whether it was sent again
public record DeadLetter(
    String id,
    long timestampMs,
    String topic,
    int partition,
    long offset,
    int attempts,
    String reason,
    @Nullable String key,
    @Nullable String value,
    @Nullable String omitted,
    boolean resent) {
  private static final Pattern INT = Pattern.compile("\\d{1,9}");
  private static final Pattern LONG = Pattern.compile("\\d{1,18}");
  private static final int SHOWN_BYTES_MAX = 1_000;

  /// Null if the record is not one of this group's dead letters. It has no key and value yet.
  static @Nullable DeadLetter of(
      String group, TopicPartition place, Record record, Predicate<String> resent) {
    String id = place.partition() + "-" + record.offset();
    String partition = header(record, DeadLetterHeaders.PARTITION);
    String offset = header(record, DeadLetterHeaders.OFFSET);
    String attempts = header(record, DeadLetterHeaders.DELIVERY_COUNT);
    if (!header(record, DeadLetterHeaders.GROUP).equals(group)
        || !INT.matcher(partition).matches()
        || !LONG.matcher(offset).matches()) {
      return null;
    }
    String failure = header(record, DeadLetterHeaders.LAST_FAILURE);
    return new DeadLetter(
        id,
        record.timestampMs(),
        shortened(header(record, DeadLetterHeaders.TOPIC)),
        Integer.parseInt(partition),
        Long.parseLong(offset),
        INT.matcher(attempts).matches() ? Integer.parseInt(attempts) : 0,
        shortened(failure.isEmpty() ? header(record, DeadLetterHeaders.MESSAGE) : failure),
        null,
        null,
        lastOwnHeader(record, DeadLetterHeaders.OMITTED) instanceof String omitted
            ? shortened(omitted)
            : null,
        resent.test(id));
  }

  DeadLetter with(Content content) {
    return new DeadLetter(
        id,
        timestampMs,
        topic,
        partition,
        offset,
        attempts,
        reason,
        shown(content.key),
        shown(content.value),
        omitted,
        resent);
  }

  /// See [DeadLetterHeaders#LEADER_EPOCH]; the largest value if the letter has none.
  static long leaderEpoch(Record record) {
    return lastOwnHeader(record, DeadLetterHeaders.LEADER_EPOCH) instanceof String epoch
            && LONG.matcher(epoch).matches()
        ? Long.parseLong(epoch)
        : Long.MAX_VALUE;
  }

  /// The last header of that name; empty if there is none.
  static String header(Record record, String name) {
    for (Header header : record.headers().reversed()) {
      if (header.key().equals(name) && header.value() instanceof ByteBuffer value) {
        return UTF_8.decode(value.duplicate()).toString();
      }
    }
    return "";
  }

  /// A header that this letter's broker has added after the last failure, and that is therefore not
  /// copied from an earlier letter. Null if there is none.
  static @Nullable String lastOwnHeader(Record record, String name) {
    for (Header header : record.headers().reversed()) {
      if (header.key().equals(DeadLetterHeaders.LAST_FAILURE)) {
        break;
      } else if (header.key().equals(name)) {
        return header(record, name);
      }
    }
    return null;
  }

  private static @Nullable String shown(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    String text = Utf8.readable(bytes);
    if (text == null) {
      ByteBuffer start =
          bytes.slice(bytes.position(), Math.min(bytes.remaining(), SHOWN_BYTES_MAX));
      text = "base64:" + UTF_8.decode(Base64.getEncoder().encode(start));
    }
    return shortened(text);
  }

  private static String shortened(String text) {
    return text.length() <= SHOWN_BYTES_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, text.codePointCount(0, SHOWN_BYTES_MAX) - 1))
            + "…";
  }

  /// A letter's whole key and value, as JSON if they have a schema.
  record Content(Record stored, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    /// The subjects are those of the topic where the record was.
    static Content of(Record record, RecordDecoder decoder) {
      String topic = header(record, DeadLetterHeaders.TOPIC);
      return new Content(
          record,
          SchemaFraming.readable(decoder, topic, record, true),
          SchemaFraming.readable(decoder, topic, record, false));
    }
  }
}
