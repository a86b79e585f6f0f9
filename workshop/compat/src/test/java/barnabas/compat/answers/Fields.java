package barnabas.compat.answers;

import barnabas.record.RecordBatch;
import barnabas.wire.Payload;
import barnabas.wire.Uuid;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Writes answers of one broker as fields by their paths, such as `topics[flights].errorCode`. An
/// element of a list is named by what identifies it, so that its place does not matter.
///
/// What each broker chooses for itself is replaced by what it stands for: topic ids by the topic's
/// name, its own port, ids that it makes, the time of day, and the words of a message.
final class Fields {
  /// What identifies an element of a list, in this order.
  private static final List<String> IDENTITIES =
      List.of(
          "name",
          "topic",
          "topicName",
          "topicId",
          "groupId",
          "transactionalId",
          "partitionIndex",
          "index",
          "batchIndex",
          "partition",
          "partitionId",
          "memberId",
          "nodeId",
          "brokerId",
          "replicaId",
          "apiKey",
          "entityName",
          "entityType",
          "key",
          "user",
          "mechanism",
          "producerId",
          "logDir",
          "feature");

  /// What identifies a resource or an ACL, all together.
  private static final List<String> JOINT_IDENTITY =
      List.of(
          "resourceType",
          "resourceName",
          "patternType",
          "principal",
          "operation",
          "permissionType");

  /// Fields whose numbers each broker makes for itself; those below 0 stand for none.
  private static final Set<String> OWN_NUMBERS =
      Set.of(
          "InitProducerIdResponse.producerId",
          "EndTxnResponse.producerId",
          "FetchResponse.AbortedTransaction.producerId",
          "DescribeTransactionsResponse.TransactionState.producerId",
          "ListTransactionsResponse.TransactionState.producerId",
          "WriteTxnMarkersResponse.WritableTxnMarkerResult.producerId",
          "DescribeProducersResponse.ProducerState.producerId",
          "ApiVersionsResponse.finalizedFeaturesEpoch",
          "DescribeLogDirsResponse.DescribeLogDirsResult.totalBytes",
          "DescribeLogDirsResponse.DescribeLogDirsResult.usableBytes",
          "ConsumerGroupHeartbeatResponse.memberEpoch",
          "ConsumerGroupDescribeResponse.DescribedGroup.groupEpoch",
          "ConsumerGroupDescribeResponse.DescribedGroup.assignmentEpoch",
          "ConsumerGroupDescribeResponse.Member.memberEpoch",
          "DescribeQuorumResponse.PartitionData.leaderEpoch",
          "DescribeQuorumResponse.PartitionData.highWatermark",
          "DescribeQuorumResponse.ReplicaState.logEndOffset");

  /// Fields with words for people.
  private static final Set<String> WORDS =
      Set.of("errorMessage", "message", "batchIndexErrorMessage", "documentation");

  /// Fields in which brokers write ids that they make.
  private static final Set<String> OWN_TEXTS = Set.of("memberId", "leader", "clusterId", "logDir");

  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern SHORT_UUID = Pattern.compile("[\\w-]{22}");
  private static final long ABOUT_NOW_MS = 3_600_000;
  private static final int RECORD_BYTES_MAX = 1_000_000;

  /// Whether the words of messages are compared, too, for whoever looks into them.
  private static final boolean COMPARES_WORDS = Boolean.getBoolean("answers.words");

  private final int port;
  private final Map<Uuid, String> topics = new HashMap<>();

  /// @param port the one that the broker listens on
  Fields(int port) {
    this.port = port;
  }

  /// A topic's id has to be told before an answer with it is written.
  void learn(Uuid id, String topic) {
    if (!id.isZero()) {
      topics.put(id, topic);
    }
  }

  Map<String, String> of(Record answer) {
    var fields = new LinkedHashMap<String, String>();
    struct("", answer, fields);
    return fields;
  }

  private void struct(String path, Record struct, Map<String, String> fields) {
    boolean succeeded = false;
    for (RecordComponent component : struct.getClass().getRecordComponents()) {
      Object value = value(struct, component);
      succeeded |= component.getName().equals("errorCode") && value.equals((short) 0);
      String name = path.isEmpty() ? component.getName() : path + "." + component.getName();
      if (component.getName().equals("unknownTags")) {
        if (!((List<?>) value).isEmpty()) {
          fields.put(name, value.toString());
        }
      } else if (value instanceof List<?> list) {
        list(name, list, fields);
      } else if (value instanceof Record inner && !(value instanceof Uuid)) {
        if (inner instanceof Payload.Memory memory) {
          records(name, memory.bytes(), fields);
        } else {
          struct(name, inner, fields);
        }
      } else {
        boolean compared = COMPARES_WORDS || succeeded;
        fields.put(
            name,
            !compared && isWords(component.getName(), value)
                ? "words"
                : plain(struct.getClass(), component.getName(), value));
      }
    }
  }

  private void list(String path, List<?> list, Map<String, String> fields) {
    if (list.isEmpty()) {
      fields.put(path, "a list");
      return;
    }
    if (!(list.getFirst() instanceof Record) || list.getFirst() instanceof Uuid) {
      var values = list.stream().map(each -> plain(List.class, path, each));
      fields.put(path, (path.equals("mechanisms") ? values.sorted() : values).toList().toString());
      return;
    }
    var seen = new HashMap<String, Integer>();
    fields.put(path, "a list");
    for (Object element : list) {
      String identity = identity((Record) element);
      int times = seen.merge(identity, 1, Integer::sum);
      String which = times == 1 ? identity : identity + " again";
      fields.put(path + "[" + which + "]", "there");
      struct(path + "[" + which + "]", (Record) element, fields);
    }
  }

  private String identity(Record element) {
    var components = new HashMap<String, String>();
    for (RecordComponent component : element.getClass().getRecordComponents()) {
      Object value = value(element, component);
      if (value != null && !value.equals("") && !value.equals(Uuid.ZERO)) {
        components.put(component.getName(), plain(element.getClass(), component.getName(), value));
      }
    }
    if (JOINT_IDENTITY.stream().anyMatch(components::containsKey)) {
      return String.join(
          " ",
          JOINT_IDENTITY.stream().filter(components::containsKey).map(components::get).toList());
    }
    return IDENTITIES.stream()
        .filter(components::containsKey)
        .findFirst()
        .map(components::get)
        .orElseGet(() -> parts(element));
  }

  /// The names of what an element is made of, in their order.
  private String parts(Record element) {
    for (RecordComponent component : element.getClass().getRecordComponents()) {
      if (value(element, component) instanceof List<?> list
          && !list.isEmpty()
          && list.getFirst() instanceof Record) {
        return list.stream().map(each -> identity((Record) each)).sorted().toList().toString();
      }
    }
    return "";
  }

  private String plain(Class<?> struct, String field, Object value) {
    return switch (value) {
      case null -> "null";
      case Uuid id -> id.isZero() ? "none" : topics.containsKey(id) ? topics.get(id) : "an id";
      case ByteBuffer bytes when field.equals("authBytes") && bytes.hasRemaining() -> "a token";
      case ByteBuffer bytes -> "0x" + hex(bytes);
      case Long time when Math.abs(time - System.currentTimeMillis()) < ABOUT_NOW_MS -> "now";
      case Number number when number.longValue() >= 0 && isOwn(struct, field) -> "a number";
      case Integer session when field.equals("sessionId") && session > 0 -> "a number";
      case Integer number when field.equals("port") && number == port -> "its port";
      case String text when OWN_TEXTS.contains(field) -> own(text);
      default -> value.toString();
    };
  }

  private static boolean isOwn(Class<?> struct, String field) {
    String name = struct.getName();
    return OWN_NUMBERS.contains(
        name.substring(name.lastIndexOf('.') + 1).replace('$', '.') + "." + field);
  }

  private static boolean isWords(String field, Object value) {
    return value instanceof String text && !text.isEmpty() && WORDS.contains(field);
  }

  private static String own(String text) {
    if (text.startsWith("/")) {
      return "a folder";
    }
    return SHORT_UUID.matcher(text).matches() ? "an id" : UUID.matcher(text).replaceAll("UUID");
  }

  /// Record batches as a client reads them; the last may be cut off.
  private void records(String path, ByteBuffer bytes, Map<String, String> fields) {
    ByteBuffer left = bytes.duplicate();
    var batches = new ArrayList<String>();
    while (left.remaining() >= RecordBatch.HEADER_BYTES) {
      RecordBatch batch = RecordBatch.at(left);
      batches.add(batch(batch));
      left.position(left.position() + batch.sizeInBytes());
    }
    fields.put(path, batches + (left.hasRemaining() ? " and a part" : ""));
  }

  /// A batch as a client sees it: what is compressed may take other bytes.
  private String batch(RecordBatch batch) {
    var records = new ArrayList<String>();
    for (barnabas.record.Record record : batch.records(RECORD_BYTES_MAX)) {
      records.add(
          "%d %s=%s at %s"
              .formatted(
                  record.offset(),
                  plain(List.class, "key", record.key()),
                  plain(List.class, "value", record.value()),
                  plain(List.class, "timestamp", record.timestampMs())));
    }
    return "%d to %d, epoch %d, attributes %d, producer %s/%d/%d, times %s to %s: %s"
        .formatted(
            batch.baseOffset(),
            batch.lastOffset(),
            batch.partitionLeaderEpoch(),
            batch.attributes(),
            RecordBatch.isTransactional(batch.bytes()) ? "a number" : batch.producerId(),
            batch.producerEpoch(),
            batch.baseSequence(),
            plain(List.class, "timestamp", batch.baseTimestamp()),
            plain(List.class, "timestamp", batch.maxTimestamp()),
            records);
  }

  private static String hex(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return HexFormat.of().formatHex(copy);
  }

  private static Object value(Record struct, RecordComponent component) {
    try {
      return component.getAccessor().invoke(struct);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
