package barnabas.broker;

import barnabas.broker.peer.AppendSchemas;
import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.ReadSchemas;
import barnabas.broker.peer.SchemasAppended;
import barnabas.broker.peer.SchemasRead;
import barnabas.broker.shard.BrokerCalls;
import barnabas.broker.shard.CatchUp;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.link.Service;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Topic;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The schema registry's access to the topic `_schemas`, from any broker: linearizable reads, and
/// appends on the condition that the log ends at a given offset (ADR 23). Callable from any thread;
/// it acts and answers on its shard's loop.
public final class SchemaLog {
  public static final String TOPIC = InternalTopic.SCHEMAS;

  private static final String WRITABLE = "schema.registry.writable";
  private static final int TIMEOUT_MS = 3_000;

  private final Shard shard;
  private final Configs configs;
  private final ControllerClient controller;
  private final String release;
  private final CatchUp catchUp;
  private final BrokerCalls calls;
  private final SchemaLogLeader local;

  /// The end of what a reader has read.
  ///
  /// @param topicId zero while the topic does not exist
  /// @param offset -1 before the first read
  /// @param lastEpoch the leader epoch of the last batch, or -1
  public record Position(Uuid topicId, long offset, int lastEpoch) {
    public static final Position START = new Position(Uuid.ZERO, -1, -1);
  }

  /// This broker's view of the cluster, and its release, which is empty if it is not known.
  public record BrokerInfo(ClusterImage image, String release) {}

  /// The result of a read.
  public sealed interface Read {
    /// Whole batches, which may begin before the position.
    ///
    /// @param whyReadOnly null if the registry may append
    record Batches(
        Position from, ByteBuffer batches, long highWatermark, @Nullable String whyReadOnly)
        implements Read {}

    /// The topic does not exist.
    record NoTopic() implements Read {}

    /// The records that were read are gone: the topic was created again, or has lost records.
    record Diverged() implements Read {}

    /// Worth a retry.
    record Failed(ErrorCode error) implements Read {}
  }

  SchemaLog(Shard shard, Configs configs, ControllerClient controller, Ports ports) {
    this.shard = shard;
    this.configs = configs;
    this.controller = controller;
    this.release = ports.process().release();
    this.catchUp = new CatchUp(shard, controller);
    this.calls = new BrokerCalls(shard, Service.SCHEMAS, TIMEOUT_MS);
    this.local = new SchemaLogLeader(shard);
    BrokerCalls.serve(shard, Service.SCHEMAS, this::called);
  }

  /// Reads committed records. The high watermark includes every append that was answered before
  /// this call, on any broker.
  public void read(Position from, Consumer<Read> done) {
    Runnable read = () -> readFromLeader(from, done);
    shard
        .loop()
        .post(
            () -> {
              if (catchUp.isNeeded()) {
                catchUp.then(_ -> read.run());
              } else {
                read.run();
              }
            });
  }

  /// Appends a batch if the log ends at a position. Only a later read shows whether it did.
  ///
  /// @param done receives NONE once any batch is committed at that position
  public void append(Position end, RecordBatch batch, Consumer<ErrorCode> done) {
    shard.loop().post(() -> appendAtLeader(end, batch.bytes(), done));
  }

  /// Creates the topic, which the registry may then write to.
  public void create(Consumer<Verdict> done) {
    List<CreateTopics.Config> settings =
        List.of(
            new CreateTopics.Config("cleanup.policy", "compact"),
            new CreateTopics.Config("flush.messages", "1"),
            new CreateTopics.Config("unclean.leader.election.enable", "false"),
            new CreateTopics.Config(WRITABLE, "true"));
    var command =
        new CreateTopics(
            List.of(new CreateTopics.Wanted(TOPIC, 1, -1, new TreeMap<>(), settings)), false);
    Consumer<CreateTopics.Answer> created =
        answer -> done.accept(answer.topics().getFirst().refusal());
    shard.loop().post(() -> controller.submit(command, TIMEOUT_MS, created));
  }

  public void describeBroker(Consumer<BrokerInfo> done) {
    shard.loop().post(() -> done.accept(new BrokerInfo(shard.image(), release)));
  }

  private void readFromLeader(Position from, Consumer<Read> done) {
    Topic topic = shard.image().topic(TOPIC);
    if (shard.imageIndex() < 0) {
      done.accept(new Read.Failed(ErrorCode.BROKER_NOT_AVAILABLE));
    } else if (topic == null) {
      done.accept(new Read.NoTopic());
    } else if (from.offset >= 0 && !from.topicId.equals(topic.id())) {
      done.accept(new Read.Diverged());
    } else {
      String whyReadOnly = whyReadOnly(topic);
      ask(
          topic,
          new ReadSchemas(shard.imageIndex(), topic.id(), from.offset, from.lastEpoch),
          SchemasRead.class,
          read -> {
            var start = new Position(topic.id(), read.offset(), from.lastEpoch);
            done.accept(resultOf(read, start, whyReadOnly));
          },
          () -> done.accept(new Read.Failed(ErrorCode.LEADER_NOT_AVAILABLE)));
    }
  }

  private static Read resultOf(SchemasRead read, Position from, @Nullable String whyReadOnly) {
    ErrorCode error = ErrorCode.of(read.errorCode());
    if (error != ErrorCode.NONE) {
      return error == ErrorCode.OFFSET_OUT_OF_RANGE ? new Read.Diverged() : new Read.Failed(error);
    }
    return new Read.Batches(from, copyOf(read.batches()), read.highWatermark(), whyReadOnly);
  }

  private void appendAtLeader(Position end, ByteBuffer batch, Consumer<ErrorCode> done) {
    Topic topic = shard.image().topic(end.topicId);
    if (topic == null) {
      done.accept(ErrorCode.UNKNOWN_TOPIC_ID);
      return;
    }
    ask(
        topic,
        new AppendSchemas(end.topicId, end.offset, batch),
        SchemasAppended.class,
        appended -> done.accept(ErrorCode.of(appended.errorCode())),
        () -> done.accept(ErrorCode.LEADER_NOT_AVAILABLE));
  }

  private @Nullable String whyReadOnly(Topic topic) {
    TopicSettings settings = TopicSettings.of(configs, shard.image(), TOPIC);
    if (!shard.settings().standby().isPrimary()) {
      return "this cluster is a standby; change schemas at the primary, which 'barnabas standby status' names";
    } else if (topic.partitions().size() != 1 || settings.deleted()) {
      return "the topic _schemas must have one partition and cleanup.policy=compact, which"
          + " 'barnabas schemas adopt' sets";
    }
    String writable =
        configs.topic(shard.image(), shard.image().configs(ConfigResource.topic(TOPIC)), WRITABLE);
    return Boolean.parseBoolean(writable)
        ? null
        : "this registry did not create the topic _schemas; once no other registry writes to it,"
            + " run: barnabas schemas adopt";
  }

  private <A extends BrokerMessage> void ask(
      Topic topic, BrokerMessage question, Class<A> type, Consumer<A> answered, Runnable failed) {
    int leader = topic.partitions().get(0).leader();
    if (leader == configs.nodeId()) {
      called(question, answer -> answered.accept(type.cast(answer)));
    } else {
      calls.call(leader, question, type, answered, failed);
    }
  }

  private void called(BrokerMessage message, Consumer<BrokerMessage> answer) {
    ErrorCode behind = ErrorCode.UNKNOWN_LEADER_EPOCH;
    if (message instanceof ReadSchemas asked) {
      catchUp.reach(
          asked.imageIndex(),
          reached -> {
            if (reached) {
              local.read(asked, answer::accept);
            } else {
              answer.accept(new SchemasRead(behind.code(), -1, -1, Reader.NO_BYTES));
            }
          });
    } else if (message instanceof AppendSchemas asked) {
      // A leader that is behind cannot commit, so it needs no newer metadata.
      local.append(
          asked.topicId(),
          asked.endOffset(),
          copyOf(asked.batch()),
          error -> answer.accept(new SchemasAppended(error.code())));
    } else {
      throw BrokerCalls.misplaced(message);
    }
  }

  /// A link reuses the buffer of a message, and an append assigns offsets in place.
  private static ByteBuffer copyOf(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }
}
