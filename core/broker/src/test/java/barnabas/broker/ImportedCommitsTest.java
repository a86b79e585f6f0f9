package barnabas.broker;

import static barnabas.broker.StandbyRoles.error;
import static barnabas.wire.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static barnabas.wire.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.Interception;
import barnabas.coordinator.transaction.LastCommits;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.ImportCommitsRequest;
import barnabas.wire.ImportCommitsRequest.CommitsOfPartition;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import barnabas.wire.ListTransactionsRequest;
import barnabas.wire.ListTransactionsResponse;
import barnabas.wire.Payload;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The last commits of transactional ids on their way from a source to a promoted standby.
class ImportedCommitsTest {
  private static final ImportedCommit COMMIT = new ImportedCommit("t", 5_000, (short) 7);
  private static final ImportedCommit FORGOTTEN = new ImportedCommit("t", -1, (short) -1);

  private final OneNode node =
      new OneNode(
          new SimWorld(1, SimTuning.CALM),
          Interception.NONE,
          Map.of(
              "offsets.topic.num.partitions",
              "1",
              "transaction.state.log.num.partitions",
              "1",
              "transactional.id.expiration.ms",
              "600000",
              "transaction.remove.expired.transaction.cleanup.interval.ms",
              "60000"));
  private final StandbyRoles roles = new StandbyRoles(node);
  private final LastCommits last = new LastCommits();
  private long replayedOffset;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheImportedCommitCanBeRepeated(boolean raisesEpoch) {
    promoteWith(COMMIT);

    assertThat(producer(5_000, 7, raisesEpoch).end(true)).isEqualTo(NONE);
    assertThat(producer(5_000, 7, raisesEpoch).end(false)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(producer(5_000, 6, raisesEpoch).end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(producer(5_000, 8, raisesEpoch).end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(producer(5_000, 7, raisesEpoch).send(0, 0)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(producer(-1, -1, raisesEpoch).end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(producer(-1, 32_766, raisesEpoch).end(false)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void aRunningProducersNextCommitFailsAndItCanStartAgain() {
    promoteWith(COMMIT);
    TransactionalCaller running = producer(5_000, 7, true);

    assertThat(running.end(true)).isEqualTo(NONE);
    assertThat(running.end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(running.init()).isEqualTo(NONE);
    assertThat(running.epoch).isZero();
    assertThat(running.producerId).isNotIn(-1L, 5_000L);
  }

  @Test
  void theCommitOutlastsLaterTransactionsAndARestartAndExpiresWithTheId() {
    promoteWith(COMMIT);
    commit(started(false));
    commit(started(true));
    node.machine.kill();
    node.start();

    assertThat(producer(5_000, 7, false).end(true)).isEqualTo(NONE);
    assertThat(producer(5_000, 8, false).end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    node.world.runFor(700_000);
    assertThat(producer(5_000, 7, false).end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void aForgottenCommitCannotBeRepeated() {
    promoteWith(COMMIT, FORGOTTEN);

    assertThat(producer(5_000, 7, false).end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void onlyTheCommandOfThePresentEpochImportsAndNotOnAPrimary() {
    roles.become(Role.STANDBY);
    Caller earlier = roles.command();
    roles.become(Role.PROMOTING);

    assertThat(error(earlier, request(false, COMMIT))).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(error(node.caller(), request(false, COMMIT))).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(error(roles.command(), request(false, COMMIT.withTransactionalId(""))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    roles.become(Role.PRIMARY);
    assertThat(error(roles.command(), request(true))).isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @Test
  void aRejoinForgetsTheClustersOwnTransactionsAlsoAnOpenOne() {
    node.createTopic("flights", 1);
    TransactionalCaller own = started(false);
    commit(own);
    var open = new TransactionalCaller(node, "open", false);
    open.init();
    open.send(0, 0);
    roles.become(Role.CLOSING, Role.CLOSED);

    assertThat(error(roles.command(), request(true)).retriable()).isTrue();
    node.world.runFor(1_000);
    assertThat(error(roles.command(), request(true))).isEqualTo(NONE);

    assertThat(own.end(true)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(
            node.caller()
                .call(ListTransactionsRequest.DEFAULT, ListTransactionsResponse.class)
                .transactionStates())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLastCommitIsKeptAcrossLaterEpochsUntilTheIdExpires(boolean raisesEpoch) {
    node.createTopic("flights", 1);
    commit(started(raisesEpoch));
    ImportedCommit second = commit(started(raisesEpoch));
    assertThat(replay()).containsExactly(second);

    TransactionalCaller aborting = started(raisesEpoch);
    aborting.send(0, 0);
    aborting.end(false);
    started(raisesEpoch);
    assertThat(replay()).isEmpty();

    node.world.runFor(700_000);
    assertThat(replay()).containsExactly(FORGOTTEN);
  }

  @Test
  void eachCommitOfTransactionVersion2Counts() {
    node.createTopic("flights", 1);
    TransactionalCaller producer = started(true);
    commit(producer);
    ImportedCommit second = commit(producer);
    producer.send(0, 0);

    assertThat(replay()).containsExactly(second);
  }

  @Test
  void anEpochWithAFurtherTransactionNamesNoCommit() {
    node.createTopic("flights", 1);
    TransactionalCaller producer = started(false);
    ImportedCommit first = commit(producer);
    assertThat(replay()).containsExactly(first);

    producer.send(0, 1);
    assertThat(replay()).containsExactly(FORGOTTEN);
    last.commit(producer.producerId);
    producer.end(true);
    assertThat(replay()).isEmpty();

    ImportedCommit ofNextEpoch = commit(started(false));
    assertThat(replay()).containsExactly(ofNextEpoch);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDecidedCommitCountsBeforeItsRecord(boolean raisesEpoch) {
    node.createTopic("flights", 1);
    TransactionalCaller producer = started(raisesEpoch);
    producer.send(0, 0);
    assertThat(replay()).containsExactly(FORGOTTEN);

    last.commit(producer.producerId);

    assertThat(replay())
        .containsExactly(new ImportedCommit("t", producer.producerId, producer.epoch));
    producer.end(true);
    assertThat(replay()).isEmpty();
  }

  @Test
  void aCommitThatTheSourceHasImportedCountsUntilItHasItsOwn() {
    promoteWith(COMMIT);
    TransactionalCaller producer = started(false);
    assertThat(replay()).containsExactly(COMMIT);

    ImportedCommit own = commit(producer);
    started(false);

    assertThat(replay()).containsExactly(own);
  }

  private void promoteWith(ImportedCommit... commits) {
    roles.become(Role.STANDBY);
    for (ImportedCommit each : commits) {
      assertThat(error(roles.command(), request(false, each))).isEqualTo(NONE);
    }
    roles.become(Role.PROMOTING, Role.PRIMARY);
    node.createTopic("flights", 1);
  }

  private static ImportCommitsRequest request(boolean forgetsAll, ImportedCommit... commits) {
    return new ImportCommitsRequest(
        forgetsAll, List.of(new CommitsOfPartition(0, List.of(commits))));
  }

  private TransactionalCaller producer(long id, int epoch, boolean raisesEpoch) {
    var producer = new TransactionalCaller(node, "t", raisesEpoch);
    producer.producerId = id;
    producer.epoch = (short) epoch;
    return producer;
  }

  private TransactionalCaller started(boolean raisesEpoch) {
    TransactionalCaller producer = producer(-1, -1, raisesEpoch);
    assertThat(producer.init()).isEqualTo(NONE);
    return producer;
  }

  private static ImportedCommit commit(TransactionalCaller producer) {
    var commit = new ImportedCommit(producer.id, producer.producerId, producer.epoch);
    assertThat(producer.send(0, 0)).isEqualTo(NONE);
    assertThat(producer.end(true)).isEqualTo(NONE);
    return commit;
  }

  /// The changes after the new records of `__transaction_state`.
  private List<ImportedCommit> replay() {
    node.world.runFor(100);
    var fetched =
        node.caller()
            .call(OneNode.fetch("__transaction_state", 0, replayedOffset), 12, FetchResponse.class);
    for (RecordBatch batch :
        RecordBatches.in(((Payload.Memory) OneNode.only(fetched).records()).bytes())) {
      last.add(batch);
      replayedOffset = batch.nextOffset();
    }
    List<ImportedCommit> changes = last.changes();
    last.applied();
    return changes;
  }
}
