package barnabas.broker.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.coordinator.schema.ShareProgress.DeadLetter;
import barnabas.coordinator.schema.ShareProgress.DeadLetterProducer;
import barnabas.record.BatchBuilder;
import barnabas.record.DeadLetterHeaders;
import barnabas.record.Header;
import barnabas.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds one batch of dead letters (KIP-1191). Owned by [DeadLetters].
final class DeadLetterBatch {
  /// More than a letter's own headers and its batch's take, without the group's id.
  private static final int LETTER_BYTES = 1_024;

  /// The limit for a batch of several letters, and for the key of a letter without a copy.
  private static final int SEVERAL_BYTES_MAX = 1 << 20;

  private static final int KEY_BYTES_MAX = 256;

  private final ShareScope scope;
  private final BatchBuilder builder = new BatchBuilder();
  private final List<DeadLetter> letters = new ArrayList<>();
  private final int bytesMax;
  private @Nullable String omission;

  /// @param bytesMax the largest batch that the dead-letter topic accepts
  DeadLetterBatch(ShareScope scope, int bytesMax) {
    this.scope = scope;
    this.bytesMax = bytesMax;
  }

  /// The builder's buffer, which grows by doubling, and the copy that is sent.
  long heapBytes() {
    return 3L * builder.sizeInBytes();
  }

  List<DeadLetter> letters() {
    return letters;
  }

  /// The first letter that lacks its copy, and why; null if there is none.
  @Nullable String omission() {
    return omission;
  }

  /// Whether a letter with this record fits after those so far. The first always does.
  boolean fits(@Nullable Record original) {
    return letters.isEmpty()
        || builder.sizeInBytes() + bytes(original) <= Math.min(bytesMax, SEVERAL_BYTES_MAX);
  }

  /// @param record null if it was not read
  /// @param omitted why the letter has no copy although the group wants one, or null
  void add(DeadLetter letter, @Nullable Record record, @Nullable String omitted) {
    Record original = scope.settings.copiesDeadLetters() ? record : null;
    boolean tooLarge = original != null && builder.sizeInBytes() + bytes(original) > bytesMax;
    Record copied = tooLarge ? null : original;
    Failure failure = Failure.of(letter.outcome());
    List<Header> headers = new ArrayList<>(copied == null ? List.of() : copied.headers());
    headers.add(header(DeadLetterHeaders.TOPIC, scope.partition.topic()));
    headers.add(header(DeadLetterHeaders.PARTITION, scope.id.index()));
    headers.add(header(DeadLetterHeaders.OFFSET, letter.offset()));
    headers.add(header(DeadLetterHeaders.GROUP, scope.groupId));
    headers.add(header(DeadLetterHeaders.DELIVERY_COUNT, letter.deliveryCount()));
    // Kafka's texts, which programs compare.
    headers.add(
        header(
            DeadLetterHeaders.MESSAGE,
            failure == Failure.REJECTED
                ? "Offset rejected by client."
                : "Offset delivery count exceeded the threshold."));
    headers.add(header(DeadLetterHeaders.LAST_FAILURE, failure.text()));
    if (copied == null) {
      headers.add(header(DeadLetterHeaders.TOPIC_ID, scope.id.topicId()));
      headers.add(
          header(DeadLetterHeaders.LEADER_EPOCH, scope.partition.leadership().leaderEpoch()));
      headers.add(
          header(
              DeadLetterHeaders.CHECKSUM,
              record == null ? "" : DeadLetterHeaders.checksum(record)));
    }
    String reason =
        tooLarge
            ? "the record is larger than this topic's max.message.bytes or segment.bytes"
            : omitted;
    if (reason != null) {
      headers.add(header(DeadLetterHeaders.OMITTED, reason));
      omission = omission == null ? "offset " + letter.offset() + ": " + reason : omission;
    }
    ByteBuffer key = original == null ? null : original.key();
    builder.append(
        scope.all.shard().partitions().timestampMs(),
        tooLarge && key != null && key.remaining() > KEY_BYTES_MAX ? null : key,
        copied == null ? null : copied.value(),
        headers);
    letters.add(letter);
  }

  ByteBuffer build(DeadLetterProducer producer) {
    return builder.producer(producer.producerId(), (short) 0, producer.sequence()).build().bytes();
  }

  private long bytes(@Nullable Record original) {
    long own = LETTER_BYTES + 3L * scope.groupId.length();
    return original == null
        ? own
        : own + BatchBuilder.recordBytesMax(original.key(), original.value(), original.headers());
  }

  private static Header header(String name, Object value) {
    return new Header(name, ByteBuffer.wrap(value.toString().getBytes(UTF_8)));
  }
}
