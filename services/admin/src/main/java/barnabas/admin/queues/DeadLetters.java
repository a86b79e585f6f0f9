package barnabas.admin.queues;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.connection.TransactionSender;
import barnabas.admin.deletion.TopicReaders;
import barnabas.admin.records.TopicScan;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.client.FormerIds;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.command.TopicSettings;
import barnabas.record.BatchBuilder;
import barnabas.record.BoundedRecords;
import barnabas.record.DeadLetterHeaders;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.RecordDecoder;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Lists a share group's dead letters, and sends them to their partitions again. Owned by one
/// command or request.
///
/// The topic `NAME.resent` beside the dead-letter topic notes each letter that was sent again, so
/// that a second run skips it. A letter and its note are written in one transaction, and a run
/// fences the queue's earlier runs before it reads the notes.
public final class DeadLetters {
  private static final int BATCH_RECORDS_MAX = 500;
  private static final int BATCH_BYTES_MAX = 4 << 20;
  private static final long NOTE_BYTES = 120;
  private static final int MARKER_POLLS_MAX = 500;
  private static final long MARKER_POLL_MS = 20;
  private static final Pattern NOTE_KEY =
      Pattern.compile("(?<topicId>\\S+) (?<letter>(?<partition>\\d{1,9})-(?<offset>\\d{1,18}))");

  private static final Set<ErrorCode> RECORD_ERRORS =
      EnumSet.of(
          ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE, ErrorCode.INVALID_RECORD);

  private final BlockingAdmin admin;
  private final String group;
  private final RecordDecoder decoder;
  private final Topology.Topic topic;
  private final String notesTopic;
  private final long notesBytesMax;
  private final Map<String, FormerIds> formerIds = new HashMap<>();

  /// By the id of a letter: it was sent again unless it is newer than this time.
  private final Map<String, Long> resentUntilMs = new HashMap<>();

  /// The result of sending letters again.
  ///
  /// @param lost letters whose topic was deleted or, if they have no copy, whose record
  /// @param foreign letters of a topic that the queue does not read, and the filter does not name
  /// @param refused letters that their topic does not accept
  /// @param refusal the first of those, and the reason
  public record Resent(int sent, int lost, int foreign, int refused, @Nullable String refusal) {}

  /// @throws ToolFailure if the group has no dead-letter topic
  public DeadLetters(BlockingAdmin admin, String group, RecordDecoder decoder) {
    this(admin, group, decoder, Long.MAX_VALUE);
  }

  /// @param notesBytesMax the heap for the notes of the letters that were sent again
  public DeadLetters(BlockingAdmin admin, String group, RecordDecoder decoder, long notesBytesMax) {
    String name = QueueSettings.of(admin, group).deadLetterTopic();
    if (name == null) {
      QueueReport.describe(admin, group);
      throw new ToolFailure(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "%s has no dead-letter topic; './barnabas queues set %s --dead-letters' gives it one"
              .formatted(group, group));
    }
    this.admin = admin;
    this.group = group;
    this.decoder = decoder;
    topic = Lookups.existingTopic(admin, name);
    notesTopic = name + ".resent";
    this.notesBytesMax = notesBytesMax;
    readNotes(new TopicScan(admin)::stable);
  }

  /// The id under which a queue's letters are sent again.
  public static String transactionalId(String group) {
    return group + ".resend";
  }

  /// Visits the matching letters by partition, oldest first, while `visitor` returns true.
  ///
  /// @param goesOn is asked before each record, matching or not
  public void list(DeadLetterFilter filter, BooleanSupplier goesOn, Predicate<DeadLetter> visitor) {
    scan(
        filter,
        goesOn,
        (letter, record) -> {
          var content = DeadLetter.Content.of(record, decoder);
          return !filter.matches(content) || visitor.test(letter.with(content));
        });
  }

  /// Appends each matching letter's record to its partition, as a new record with all attempts.
  ///
  /// Any writer of the dead-letter topic can name any topic in a letter. So records go only to the
  /// queue's topics, or to the one that the filter names.
  ///
  /// @param sender with the queue's [#transactionalId]; null to only count them
  public Resent resend(DeadLetterFilter filter, @Nullable TransactionSender sender) {
    if (sender != null) {
      sender.fence();
      readNotes(new TopicScan(admin)::all);
    }
    var run = new Run(sender, targetsOf(filter));
    scan(
        filter,
        () -> true,
        (letter, record) -> !hasMatchingContent(filter, record) || run.add(letter, record));
    run.flush();
    if (sender != null) {
      awaitMarkers();
    }
    return new Resent(run.sent, run.lost, run.foreign, run.refused, run.refusal);
  }

  /// A line for each topic in which other groups or services would or may get the matching letters
  /// too.
  public List<String> otherReaders(DeadLetterFilter filter) {
    Set<String> targets = targetsOf(filter);
    Set<String> topics = new TreeSet<>();
    scan(
        filter,
        () -> topics.size() < targets.size(),
        (letter, record) -> {
          if (targets.contains(letter.topic()) && hasMatchingContent(filter, record)) {
            topics.add(letter.topic());
          }
          return true;
        });
    List<String> lines = new ArrayList<>();
    for (String name : topics) {
      if (Lookups.topic(admin, name) instanceof Topology.Topic origin) {
        var all = new TopicReaders(admin, origin);
        lines.addAll(all.ofUnknownConfigs());
        Set<String> readers = all.otherThan(group);
        if (!readers.isEmpty()) {
          lines.add(
              "%s would get the records of %s twice".formatted(String.join(", ", readers), name));
        }
      }
    }
    return lines;
  }

  private void readNotes(BiConsumer<Topology.Topic, TopicScan.Visitor> scan) {
    if (Lookups.topic(admin, notesTopic) instanceof Topology.Topic notes) {
      scan.accept(
          Lookups.described(notes),
          (_, note) -> {
            read(note);
            if (NOTE_BYTES * resentUntilMs.size() > notesBytesMax) {
              throw new ToolFailure(
                  notesTopic + " has too many records for this heap; use the command 'queues'");
            }
            return true;
          });
    }
  }

  /// Lets the next reader see the last transaction, whose markers follow its commit.
  private void awaitMarkers() {
    for (int i = 0; i < MARKER_POLLS_MAX; i++) {
      var transaction = Lookups.transaction(admin, transactionalId(group));
      if (transaction == null || !transaction.transactionState().startsWith("Prepare")) {
        return;
      }
      admin.pause(MARKER_POLL_MS);
    }
  }

  private Set<String> targetsOf(DeadLetterFilter filter) {
    return filter.topic() instanceof String named ? Set.of(named) : topicsOfQueue();
  }

  private boolean hasMatchingContent(DeadLetterFilter filter, Record record) {
    return !filter.readsContent() || filter.matches(DeadLetter.Content.of(record, decoder));
  }

  /// A topic that was copied before level 6 has no former ids. The time then tells its letters from
  /// those of a recreated topic, which are newer than the old notes.
  private void read(Record note) {
    Matcher key =
        NOTE_KEY.matcher(
            note.key() instanceof ByteBuffer bytes ? requireNonNullElse(Utf8.text(bytes), "") : "");
    if (!key.matches()) {
      return;
    }
    if (hasRecordOf(
        topic,
        key.group("topicId"),
        Integer.parseInt(key.group("partition")),
        Long.parseLong(key.group("offset")))) {
      resentUntilMs.put(key.group("letter"), Long.MAX_VALUE);
    } else if (formerIdsOf(topic).ends().isEmpty()) {
      resentUntilMs.merge(key.group("letter"), note.timestampMs(), Math::max);
    }
  }

  /// Whether a topic's record is the one that the topic with this id had at that offset.
  private boolean hasRecordOf(Topology.Topic present, String id, int partition, long offset) {
    return id.equals(present.id().toString())
        || formerIdsOf(present).includes(id, partition, offset);
  }

  private FormerIds formerIdsOf(Topology.Topic present) {
    return formerIds.computeIfAbsent(
        present.name(), name -> FormerIds.parse(config(name, TopicSettings.FORMER_IDS, "")));
  }

  private String config(String topicName, String key, String absent) {
    return admin.configs(ConfigAdmin.Resource.topic(topicName)).stream()
        .filter(each -> each.name().equals(key))
        .map(each -> requireNonNullElse(each.value(), absent))
        .findFirst()
        .orElse(absent);
  }

  private Set<String> topicsOfQueue() {
    return QueueReport.partitionsOf(admin, group).stream()
        .map(DescribeQueueResponse.QueuePartition::topic)
        .collect(Collectors.toSet());
  }

  private void scan(
      DeadLetterFilter filter, BooleanSupplier goesOn, BiPredicate<DeadLetter, Record> visitor) {
    new TopicScan(admin)
        .all(
            topic,
            (place, record) -> {
              DeadLetter letter =
                  DeadLetter.of(
                      group,
                      place,
                      record,
                      id -> record.timestampMs() <= resentUntilMs.getOrDefault(id, Long.MIN_VALUE));
              return goesOn.getAsBoolean()
                  && (letter == null || !filter.matches(letter) || visitor.test(letter, record));
            });
  }

  /// The record to send: the letter's copy or, without one, the original. Null if that is gone.
  private @Nullable ProducerRecord recordOf(
      DeadLetter letter, Record record, Topology.Topic origin) {
    String originId = DeadLetter.lastOwnHeader(record, DeadLetterHeaders.TOPIC_ID);
    if (letter.partition() >= origin.partitions().size()) {
      return null;
    } else if (originId == null) {
      // A letter that Apache Kafka has written does not say whether it has a copy.
      boolean isCopy =
          record.key() != null
              || record.value() != null
              || !DeadLetter.header(record, DeadLetterHeaders.LAST_FAILURE).isEmpty();
      return isCopy ? copy(letter, record) : null;
    } else if (!hasRecordOf(origin, originId, letter.partition(), letter.offset())) {
      return null;
    }
    // A copy of the topic has leader epochs of its own.
    boolean sameTopic = originId.equals(origin.id().toString());
    String checksum =
        sameTopic ? null : DeadLetter.lastOwnHeader(record, DeadLetterHeaders.CHECKSUM);
    List<ProducerRecord> original = new ArrayList<>();
    try {
      new TopicScan(admin)
          .range(
              new TopicPartition(letter.topic(), letter.partition()),
              letter.offset(),
              letter.offset() + 1,
              sameTopic ? DeadLetter.leaderEpoch(record) : Long.MAX_VALUE,
              (_, found) ->
                  (checksum == null || checksum.equals(DeadLetterHeaders.checksum(found)))
                      && original.add(copy(letter, found)));
    } catch (ToolFailure e) {
      if (e.code() != ErrorCode.OFFSET_OUT_OF_RANGE) {
        throw e;
      }
    }
    return original.isEmpty() ? null : original.getFirst();
  }

  private static ProducerRecord copy(DeadLetter letter, Record record) {
    if (BoundedRecords.skipReason(record.headers()) instanceof String reason) {
      throw new ToolFailure(ErrorCode.MESSAGE_TOO_LARGE, reason);
    }
    List<Header> headers =
        record.headers().stream()
            .filter(each -> !DeadLetterHeaders.isOne(each.key()))
            .map(each -> new Header(each.key(), copy(each.value())))
            .toList();
    return new ProducerRecord(
        letter.topic(),
        letter.partition(),
        ProducerRecord.NOW,
        copy(record.key()),
        copy(record.value()),
        headers);
  }

  private static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
    return bytes == null
        ? null
        : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  /// The notes must last as long as the letters.
  private void createNotesTopic() {
    String retentionMs = config(topic.name(), "retention.ms", "-1");
    admin.change(
        BlockingAdmin.<Admin, CreateTopicsResponse.CreatableTopicResult>unless(
            List.of(ErrorCode.TOPIC_ALREADY_EXISTS),
            CreateTopicsResponse.CreatableTopicResult.DEFAULT,
            (one, reply) ->
                one.createTopic(
                    notesTopic, 1, (short) -1, Map.of("retention.ms", retentionMs), reply)));
  }

  /// Sends letters in batches, and notes each one that has arrived.
  private final class Run {
    private final @Nullable TransactionSender sender;
    private final Set<String> targets;
    private final Map<String, Optional<Topology.Topic>> origins = new HashMap<>();
    private final List<String> ids = new ArrayList<>();
    private final List<ProducerRecord> records = new ArrayList<>();
    private long bytes;
    private int sent;
    private int lost;
    private int foreign;
    private int refused;

    /// A queue that also delivers aborted records repeats all those of a failed transaction. So a
    /// record that its topic may refuse is sent alone, and so is each one after a refusal.
    private final boolean readsAborted = !QueueSettings.mayReadCommitted(admin, group);

    private final Map<String, RecordLimits> limits = new HashMap<>();

    private @Nullable String refusal;

    Run(@Nullable TransactionSender sender, Set<String> targets) {
      this.sender = sender;
      this.targets = targets;
    }

    boolean add(DeadLetter letter, Record record) {
      if (!targets.contains(letter.topic())) {
        foreign++;
        return true;
      }
      Topology.Topic origin =
          origins
              .computeIfAbsent(
                  letter.topic(), name -> Optional.ofNullable(Lookups.topic(admin, name)))
              .orElse(null);
      ProducerRecord again;
      try {
        again = origin == null ? null : recordOf(letter, record, origin);
      } catch (ToolFailure failure) {
        refuse(letter.id(), failure);
        return true;
      }
      if (again == null) {
        lost++;
        return true;
      }
      long size = BatchBuilder.recordBytesMax(again.key(), again.value(), again.headers());
      boolean isAlone =
          readsAborted
              && (refused > 0
                  || limits
                      .computeIfAbsent(again.topic(), name -> RecordLimits.of(admin, name))
                      .mayRefuse(again, size));
      if (isAlone) {
        flush();
      }
      ids.add(letter.id());
      records.add(again);
      bytes += size;
      if (isAlone || records.size() == BATCH_RECORDS_MAX || bytes > BATCH_BYTES_MAX) {
        flush();
      }
      return true;
    }

    void flush() {
      if (records.isEmpty()) {
        return;
      }
      if (sender == null) {
        sent += records.size();
      } else {
        if (sent == 0 && Lookups.topic(admin, notesTopic) == null) {
          createNotesTopic();
        }
        send(sender, 0, records.size());
      }
      ids.clear();
      records.clear();
      bytes = 0;
    }

    /// A record that its topic refuses aborts the transaction, which is then sent in parts.
    private void send(TransactionSender sender, int from, int to) {
      List<ProducerRecord> all = new ArrayList<>(records.subList(from, to));
      for (String id : ids.subList(from, to)) {
        all.add(
            ProducerRecord.of(notesTopic, Utf8.bytes(topic.id() + " " + id), Utf8.bytes(group)));
      }
      List<ToolFailure> refusals;
      try {
        refusals = sender.commit(all);
      } catch (ToolFailure failure) {
        throw stopped(failure);
      }
      if (refusals.isEmpty()) {
        sent += to - from;
      } else if (to - from == 1 || !RECORD_ERRORS.contains(refusals.getFirst().code())) {
        refuse(ids.get(from), refusals.getFirst());
      } else if (readsAborted) {
        IntStream.range(from, to).forEach(i -> send(sender, i, i + 1));
      } else {
        send(sender, from, (from + to) / 2);
        send(sender, (from + to) / 2, to);
      }
    }

    /// Goes on only if the failure is that of this one record.
    private void refuse(String id, ToolFailure failure) {
      if (!RECORD_ERRORS.contains(failure.code())) {
        throw stopped(failure);
      }
      refused++;
      refusal = refusal == null ? id + ": " + failure.getMessage() : refusal;
    }

    private ToolFailure stopped(ToolFailure failure) {
      return new ToolFailure(
          failure.code(),
          "stopped after %s: %s".formatted(Counts.of(sent, "dead letter"), failure.getMessage()));
    }
  }
}
