package barnabas.record;

/// The headers of a share group's dead letter. Their values are text.
public final class DeadLetterHeaders {
  /// The prefix of Kafka's (KIP-1191).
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

  /// Why the letter has no copy of its record, although its group wants one.
  public static final String OMITTED = OWN + "omitted";

  /// The largest batch of letters, and the `max.message.bytes` of a topic that is created for them.
  /// Letters are not compressed, so they may be larger than their records.
  public static final int BATCH_BYTES_MAX = 7 << 20;

  private DeadLetterHeaders() {}

  /// Whether a header is one of these.
  public static boolean isOne(String name) {
    return name.startsWith(KAFKA) || name.startsWith(OWN);
  }
}
