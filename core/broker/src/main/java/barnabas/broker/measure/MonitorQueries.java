package barnabas.broker.measure;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.coordination.HoldRevocations;
import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.FindHeldOffsets;
import barnabas.broker.peer.FindHolders;
import barnabas.broker.peer.FindLags;
import barnabas.broker.peer.HeldOffsetsFound;
import barnabas.broker.peer.HoldersFound;
import barnabas.broker.peer.RevokeHold;
import barnabas.broker.shard.BrokerCalls;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.hold.HeldPosition;
import barnabas.link.Service;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends the queries of the monitors of lag, transactions and holds to any broker, including this
/// one, and answers those of other brokers. Owned by the node's first loop; a query is answered on
/// the loop that receives it.
final class MonitorQueries {
  /// Well below the time that a scrape may take.
  private static final long TIMEOUT_MS = 2_000;

  private final Shard asking;
  private final List<Coordinators> coordinators;
  private final @Nullable BrokerCalls calls;
  private final List<RemoteAges> remoteAges;

  /// @param coordinators those of each loop
  MonitorQueries(Shard asking, List<Coordinators> coordinators) {
    this.asking = asking;
    this.coordinators = List.copyOf(coordinators);
    this.remoteAges = asking.shards().stream().map(RemoteAges::new).toList();
    this.calls =
        asking.interBrokerListener() == null
            ? null
            : new BrokerCalls(asking, Service.MONITORING, TIMEOUT_MS);
    if (calls != null) {
      asking.shards().forEach(this::serve);
    }
  }

  /// See [BrokerCalls#call].
  <A extends BrokerMessage> void ask(
      int brokerId,
      BrokerMessage question,
      Class<A> expected,
      Consumer<A> answered,
      Runnable failed) {
    if (brokerId == asking.links().nodeId()) {
      answer(asking, question, given -> answered.accept(expected.cast(given)));
    } else if (calls == null) {
      failed.run();
    } else {
      calls.call(
          brokerId,
          question,
          expected,
          given -> asking.query(asking, () -> answered.accept(given)),
          failed);
    }
  }

  /// Runs a read-only query on each loop of this broker.
  static <A> void askLoops(Shard asking, Function<Shard, A> question, Consumer<List<A>> done) {
    MonitorQueries.<A>scanLoops(
        asking, (shard, found) -> found.accept(question.apply(shard)), done);
  }

  /// The same for a query that takes several turns.
  static <A> void scanLoops(
      Shard asking, BiConsumer<Shard, Consumer<A>> question, Consumer<List<A>> done) {
    ResultCollector.<Shard, A>all(
        asking.shards(),
        (shard, answer) ->
            asking.query(
                shard,
                () ->
                    question.accept(
                        shard, found -> shard.query(asking, () -> answer.accept(found)))),
        done);
  }

  private void serve(Shard shard) {
    BrokerCalls.serve(shard, Service.MONITORING, (question, back) -> answer(shard, question, back));
  }

  private void answer(Shard shard, BrokerMessage question, Consumer<BrokerMessage> back) {
    if (question instanceof FindLags wanted && wanted.questions().size() <= LagPoll.LAGS_MAX) {
      LagQueries.ask(shard, remoteAges, wanted, back);
    } else if (question instanceof FindHolders wanted) {
      askLoops(
          shard, each -> holders(each, wanted), all -> back.accept(BlockingProducers.sum(all)));
    } else if (question instanceof FindHeldOffsets wanted) {
      findHeldOffsets(shard, wanted, back);
    } else if (question instanceof RevokeHold wanted) {
      HoldRevocations.serve(shard, wanted, back);
    } else {
      throw BrokerCalls.misplaced(question);
    }
  }

  private void findHeldOffsets(Shard shard, FindHeldOffsets wanted, Consumer<BrokerMessage> back) {
    Function<ErrorCode, BrokerMessage> refusal =
        error -> new HeldOffsetsFound(error.code(), List.of(), List.of());
    if (shard.imageIndex() < wanted.metadataIndex()) {
      back.accept(refusal.apply(ErrorCode.COORDINATOR_NOT_AVAILABLE));
      return;
    }
    coordinators
        .get(shard.number())
        .groups()
        .ask(
            wanted.groupId(),
            (coordinator, answer) ->
                coordinator
                    .heldOffsets()
                    .release(
                        wanted.groupId(),
                        wanted.topicId(),
                        found ->
                            answer.accept(
                                new HeldOffsetsFound(
                                    ErrorCode.NONE.code(),
                                    found.stream().map(HeldPosition::offset).toList(),
                                    found.stream().map(HeldPosition::leaderEpoch).toList())),
                        error -> answer.accept(refusal.apply(error))),
            refusal,
            back);
  }

  private HoldersFound holders(Shard shard, FindHolders wanted) {
    Coordinators here = coordinators.get(shard.number());
    return BlockingProducers.find(
        wanted,
        here.snapshotTransactions(),
        here.transactions().loadedHere(),
        shard.loop().wallMs());
  }
}
