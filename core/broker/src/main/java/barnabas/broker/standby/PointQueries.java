package barnabas.broker.standby;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.measure.Slices;
import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.DecisionsPaused;
import barnabas.broker.peer.DecisionsPaused.MissingMarker;
import barnabas.broker.peer.DecisionsPaused.PausedCoordinator;
import barnabas.broker.peer.FindLogEnds;
import barnabas.broker.peer.LogEndsFound;
import barnabas.broker.peer.LogEndsFound.LogEnd;
import barnabas.broker.peer.PauseDecisions;
import barnabas.broker.shard.BrokerCalls;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.transaction.DecisionPause;
import barnabas.coordinator.transaction.TransactionCoordinator;
import barnabas.link.Service;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the steps of a point to any broker, including this one, and answers those of other
/// brokers. Owned by its shard's loop.
public final class PointQueries {

  /// As long as a request may wait for a commit on a slow disk. A call to a broker that is fenced
  /// fails at once, and a pause ends by its own limit.
  public static final int TIMEOUT_MS = 10_000;

  private final Shard shard;
  private final List<Coordinators> coordinators;
  private final @Nullable BrokerCalls calls;

  /// @param coordinators those of each loop
  public PointQueries(Shard shard, List<Coordinators> coordinators) {
    this.shard = shard;
    this.coordinators = coordinators;
    this.calls =
        shard.interBrokerListener() == null
            ? null
            : new BrokerCalls(shard, Service.STANDBY, TIMEOUT_MS);
    if (calls != null) {
      BrokerCalls.serve(shard, Service.STANDBY, this::answer);
    }
  }

  /// @param answer gets nothing if the broker is silent
  <A extends BrokerMessage> void ask(
      int brokerId, BrokerMessage question, Class<A> expected, Consumer<Optional<A>> answer) {
    if (brokerId == shard.links().nodeId()) {
      answer(question, given -> answer.accept(Optional.of(expected.cast(given))));
    } else if (calls == null) {
      answer.accept(Optional.empty());
    } else {
      calls.call(
          brokerId,
          question,
          expected,
          given -> answer.accept(Optional.of(given)),
          () -> answer.accept(Optional.empty()));
    }
  }

  private void answer(BrokerMessage question, Consumer<BrokerMessage> back) {
    if (question instanceof FindLogEnds wanted) {
      this.<LogEnd>askLoops(
          (loop, found) -> findEnds(loop, wanted, found),
          all -> back.accept(new LogEndsFound(all)));
    } else if (question instanceof PauseDecisions wanted) {
      this.<PausedCoordinator>askLoops(
          (loop, found) -> pause(loop, wanted, found),
          all -> back.accept(new DecisionsPaused(all)));
    } else {
      throw BrokerCalls.misplaced(question);
    }
  }

  private <A> void askLoops(BiConsumer<Shard, Consumer<List<A>>> question, Consumer<List<A>> done) {
    ResultCollector.<Shard, List<A>>all(
        shard.shards(),
        (loop, answer) ->
            shard.send(
                loop,
                () -> question.accept(loop, found -> loop.send(shard, () -> answer.accept(found)))),
        byLoop -> done.accept(byLoop.stream().flatMap(List::stream).toList()));
  }

  private static void findEnds(Shard loop, FindLogEnds wanted, Consumer<List<LogEnd>> done) {
    List<LogEnd> found = new ArrayList<>();
    Slices.visit(
        loop,
        partitions(loop, wanted),
        each -> {
          if (each.isEstablishedLeader()
              && !loop.promoted().isPending(each.topic(), each.id().partition())) {
            found.add(
                new LogEnd(
                    each.id().topicId(),
                    each.id().partition(),
                    each.leadership().leaderEpoch(),
                    each.startOffset(),
                    each.highWatermark(),
                    each.purgedOffset(),
                    each.lowWatermark()));
          }
        },
        () -> done.accept(found));
  }

  private static Iterator<Partition> partitions(Shard loop, FindLogEnds wanted) {
    if (!(wanted.topicIds() instanceof List<Uuid> topicIds)) {
      return loop.partitions().all().iterator();
    }
    List<Partition> found = new ArrayList<>();
    for (Uuid id : topicIds) {
      Topic topic = loop.image().topic(id);
      for (int index = 0; topic != null && index < topic.partitions().size(); index++) {
        if (loop.partition(topic, index) instanceof Partition partition) {
          found.add(partition);
        }
      }
    }
    return found.iterator();
  }

  private void pause(Shard loop, PauseDecisions wanted, Consumer<List<PausedCoordinator>> done) {
    var transactions = coordinators.get(loop.number()).transactions();
    ResultCollector.<Integer, Optional<PausedCoordinator>>all(
        transactions.loadedHere(),
        (index, answer) -> {
          var paused = new PausedCoordinator(index, transactions.leaderEpoch(index), List.of());
          if (!(transactions.loaded(index) instanceof TransactionCoordinator coordinator)) {
            answer.accept(Optional.empty());
          } else if (wanted.ends()) {
            coordinator
                .pause()
                .end(
                    wanted.pauseId(),
                    missing -> answer.accept(missing.map(all -> paused.withCommits(of(all)))));
          } else {
            boolean hasBegun = coordinator.pause().begin(wanted.pauseId());
            answer.accept(hasBegun ? Optional.of(paused) : Optional.empty());
          }
        },
        all -> done.accept(all.stream().flatMap(Optional::stream).toList()));
  }

  private static List<MissingMarker> of(List<DecisionPause.MissingMarker> markers) {
    return markers.stream()
        .map(
            each ->
                new MissingMarker(
                    each.partition().topic(),
                    each.partition().index(),
                    each.producerId(),
                    each.decidedMs()))
        .toList();
  }
}
