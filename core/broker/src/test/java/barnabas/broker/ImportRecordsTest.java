package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.config.ConfigResource;
import barnabas.record.BatchBuilder;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.ImportRecordsRequest;
import barnabas.wire.ImportRecordsResponse;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import barnabas.wire.Payload;
import barnabas.wire.PrepareBackupRequest;
import barnabas.wire.PrepareBackupResponse;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Batches of another log on three brokers.
@Tag("slow")
class ImportRecordsTest {
  private static final String TOPIC = "flights";
  private static final long FAR_OFFSET = 5_000_000_000L;

  private final SimWorld world = new SimWorld(1, SimTuning.CALM);
  private final Nodes nodes =
      new Nodes(
          world,
          3,
          3,
          Map.of(
              "default.replication.factor", "3",
              "offsets.topic.num.partitions", "1",
              "transaction.state.log.num.partitions", "1"));
  private final Uuid topicId =
      nodes.createTopic(TOPIC, 2, "import.source", "other", "retention.ms", "1000");

  @Test
  void batchesKeepTheirOffsetsOnAllReplicasAndAfterARestart() {
    assertThat(
            append(0, FAR_OFFSET, at(FAR_OFFSET, "a", "b"), at(FAR_OFFSET + 10, "c")).endOffset())
        .isEqualTo(FAR_OFFSET + 11);
    world.runFor(600_000);
    IntStream.rangeClosed(1, 3).forEach(nodes::kill);
    nodes.start(1, 2, 3);
    world.runFor(5_000);

    assertThat(offsetsFrom(FAR_OFFSET))
        .containsExactly(FAR_OFFSET, FAR_OFFSET + 1, FAR_OFFSET + 10);
    for (int broker = 1; broker <= 3; broker++) {
      assertThat(
              nodes.<Long>poll(broker, TOPIC, 0, each -> requireNonNull(each.log()).startOffset()))
          .isEqualTo(FAR_OFFSET);
    }
  }

  @Test
  void aRepeatedRequestAtTheNextLeaderAddsOnlyWhatIsNewWithThatLeadersEpoch() {
    append(0, 0, at(0, "a"), at(5, "b"));
    int first = leader();
    nodes.kill(first);
    nodes.await("another leader", () -> leader() >= 0 && leader() != first);
    world.runFor(1_000);

    assertThat(append(0, 0, at(0, "a"), at(5, "b"), at(9, "c")).endOffset()).isEqualTo(10);

    assertThat(offsetsFrom(0)).containsExactly(0L, 5L, 9L);
    assertThat(batchesFrom(0).stream().map(RecordBatch::partitionLeaderEpoch).distinct())
        .containsExactly(0, nodes.state(TOPIC, 0).leaderEpoch());
  }

  @Test
  void missingOrDamagedBatchesAreRefused() {
    RecordBatch damaged = at(0, "a");
    damaged.bytes().put(damaged.sizeInBytes() - 2, (byte) 'b');
    RecordBatch marker =
        new BatchBuilder().producer(1, (short) 0, -1).control().append(0, null, null).build();

    assertThat(error(append(3, 0, at(3, "a")))).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    assertThat(append(0, 0, damaged).errorMessage()).contains("checksum");
    assertThat(append(0, 0, marker).errorMessage()).contains("invalid marker");
    assertThat(append(0, 0, at(5, "a"), at(4, "b")).errorMessage()).contains("out of order");
    assertThat(append(0, Long.MAX_VALUE).errorMessage()).contains("too far");
    assertThat(append(0, 0, at(0, "a", "b")).endOffset()).isEqualTo(2);
    assertThat(error(append(0, 0, at(1, "a", "b")))).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void nothingElseIsWrittenUntilTheImportEndsAndItCannotBeginAgain() {
    var producer = new TransactionalCaller(nodes, "t", false);
    producer.init();

    assertThat(nodes.produce(TOPIC, 0, "a")).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(producer.end(false)).isEqualTo(ErrorCode.NONE);
    assertThat(append(0, 0).endOffset()).isZero();

    assertThat(setSource("")).isEqualTo(ErrorCode.NONE);
    assertThat(nodes.produce(TOPIC, 0, "a")).isEqualTo(ErrorCode.NONE);
    assertThat(error(append(1, 0, at(1, "b")))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(setSource("other")).isEqualTo(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void newProducerIdsLieAboveImportedOnesAlsoAtBrokersThatHaveABlock() {
    IntStream.rangeClosed(1, 3).forEach(this::newProducerId);
    RecordBatch batch = at(0, "a");
    batch.stampProducer(2_500, (short) 0, 0);

    append(0, 0, batch);
    world.runFor(100);

    assertThat(IntStream.rangeClosed(1, 3).mapToLong(this::newProducerId))
        .allMatch(id -> id > 2_500);
  }

  @Test
  void aProducerWithAnImportedIdLosesNoRecordsAsDuplicates() {
    long producerId = newProducerId(1);
    RecordBatch imported = at(0, "theirs");
    imported.stampProducer(producerId, (short) 0, 0);
    append(0, 0, imported);
    nodes.kill(leader());
    world.runFor(20_000);
    setSource("");
    RecordBatch own = at(0, "ours");
    own.stampProducer(producerId, (short) 0, 0);

    for (int attempt = 0; attempt < 2; attempt++) {
      var request = OneNode.produce(TOPIC, 0, own.bytes());
      var response = nodes.caller(leader()).call(request, 9, ProduceResponse.class);
      assertThat(OneNode.only(response).baseOffset()).isOne();
    }
    assertThat(offsetsFrom(0)).containsExactly(0L, 1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void importedEpochsFenceNoTransactionAfterARestartAndAtTheNextLeader(boolean raisesEpoch) {
    var producer = new TransactionalCaller(nodes, "t", raisesEpoch);
    producer.init();
    RecordBatch marker =
        new ControlMarker(true, 99).batch(producer.producerId, (short) (raisesEpoch ? 7 : 0), 0);
    append(0, 0, marker);
    IntStream.rangeClosed(1, 3).forEach(nodes::kill);
    nodes.start(1, 2, 3);
    world.runFor(20_000);
    nodes.kill(leader());
    world.runFor(20_000);
    setSource("");
    producer.reconnect();

    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);

    assertThat(batchesFrom(1)).map(RecordBatch::isControl).containsExactly(false, true);
  }

  @Test
  void theMutantsOfTheImportedProducersSafeguardsAreNoticed() throws Exception {
    Object keepsEpochs =
        new Mutant("replica.leader.Importer", "clearProducerState").create(getClass());
    Object keepsIds =
        new Mutant("broker.coordination.ProducerIdBlocks", "isRetired").create(getClass());

    assertThat(
            Mutant.fails(
                keepsEpochs,
                "importedEpochsFenceNoTransactionAfterARestartAndAtTheNextLeader",
                true))
        .isTrue();
    assertThat(
            Mutant.fails(
                keepsIds, "aRestartedTransactionalProducerGetsAnIdAboveTheImportedOnesOnce"))
        .isTrue();
  }

  @Test
  void aRestartedTransactionalProducerGetsAnIdAboveTheImportedOnesOnce() {
    new TransactionalCaller(nodes, "t", true).init();
    append(0, 0, new ControlMarker(true, 0).batch(2_500, (short) 0, 0));
    var second = new TransactionalCaller(nodes, "t", true);
    var third = new TransactionalCaller(nodes, "t", true);

    second.init();
    third.init();

    assertThat(second.producerId).isGreaterThan(2_500).isEqualTo(third.producerId);
  }

  @Test
  void allMarkersOfATransactionHaveTheSameTimestampEvenIfOneIsLate() {
    setSource("");
    var producer = new TransactionalCaller(nodes, "t", true);
    producer.init();
    producer.send(0, 0);
    producer.send(1, 0);
    int coordinator = nodes.state("__transaction_state", 0).leader();
    int late = leader() == coordinator ? 1 : 0;
    int killed = nodes.state(TOPIC, late).leader();

    nodes.isolate(killed);
    producer.beginEnd(true);
    world.runFor(20_000);

    List<Long> times =
        Stream.of(0, 1)
            .flatMap(partition -> batches(partition, 0).stream().filter(RecordBatch::isControl))
            .map(RecordBatch::maxTimestamp)
            .toList();
    assertThat(times).hasSizeGreaterThan(1).containsOnly(times.getFirst());
  }

  @Test
  void compactionWaitsForABackup() {
    nodes.createTopic("table", 1, "cleanup.policy", "compact", "segment.ms", "1");
    int leader = nodes.state("table", 0).leader();
    var caller = nodes.caller(leader);
    caller.call(PrepareBackupRequest.DEFAULT.withPauseMs(60_000), PrepareBackupResponse.class);
    for (int i = 0; i < 10; i++) {
      ByteBuffer key = UTF_8.encode("key");
      var batch =
          new BatchBuilder().append(nodes.machine(leader).wallMs(), key, ByteBuffer.allocate(999));
      caller.call(OneNode.produce("table", 0, batch.build().bytes()), 11, ProduceResponse.class);
      world.runFor(10);
    }
    Supplier<Long> size =
        () -> nodes.poll(leader, "table", 0, each -> requireNonNull(each.log()).sizeBytes());
    long before = size.get();

    world.runFor(55_000);
    assertThat(size.get()).isEqualTo(before);

    world.runFor(60_000);
    assertThat(size.get()).isLessThan(before / 2);
  }

  private int leader() {
    return nodes.state(TOPIC, 0).leader();
  }

  private static RecordBatch at(long offset, String... values) {
    RecordBatch batch = RecordBatch.at(OneNode.batch(values));
    batch.assign(offset, 77);
    return batch;
  }

  private ImportRecordsResponse.ImportResult append(
      long offset, long start, RecordBatch... batches) {
    ByteBuffer bytes = ByteBuffer.allocate(10_000);
    Stream.of(batches).forEach(batch -> bytes.put(batch.bytes()));
    var partition =
        new ImportRecordsRequest.ImportedPartition(
            TOPIC, topicId, 0, offset, start, Payload.of(bytes.flip()));
    return nodes
        .caller(leader())
        .call(new ImportRecordsRequest(List.of(partition)), ImportRecordsResponse.class)
        .partitions()
        .getFirst();
  }

  private static ErrorCode error(ImportRecordsResponse.ImportResult result) {
    return ErrorCode.of(result.errorCode());
  }

  private List<Long> offsetsFrom(long offset) {
    List<Long> offsets = new ArrayList<>();
    batchesFrom(offset)
        .forEach(batch -> batch.records(999).forEach(each -> offsets.add(each.offset())));
    return offsets;
  }

  private List<RecordBatch> batchesFrom(long offset) {
    return batches(0, offset);
  }

  private List<RecordBatch> batches(int partition, long offset) {
    var caller = nodes.caller(nodes.state(TOPIC, partition).leader());
    List<RecordBatch> all = new ArrayList<>();
    for (long next = offset; ; next = all.getLast().nextOffset()) {
      var data =
          OneNode.only(caller.call(OneNode.fetch(TOPIC, partition, next), 12, FetchResponse.class));
      assertThat(data.errorCode()).isZero();
      if (next == data.highWatermark()) {
        return all;
      }
      RecordBatches.in(((Payload.Memory) requireNonNull(data.records())).bytes()).forEach(all::add);
    }
  }

  private ErrorCode setSource(String value) {
    var change = Requests.setConfig(ConfigResource.topic(TOPIC), "import.source", value);
    AlterConfigs.Answer answer = nodes.submit(change);
    world.runFor(100);
    return answer.resources().getFirst().refusal().code();
  }

  private long newProducerId(int broker) {
    return nodes
        .caller(broker)
        .call(
            new InitProducerIdRequest(null, 60_000, -1, (short) -1, List.of()),
            InitProducerIdResponse.class)
        .producerId();
  }
}
