package barnabas.broker.standby;

import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.DecisionsPaused;
import barnabas.broker.peer.DecisionsPaused.PausedCoordinator;
import barnabas.broker.peer.FindLogEnds;
import barnabas.broker.peer.LogEndsFound;
import barnabas.broker.peer.LogEndsFound.LogEnd;
import barnabas.broker.peer.PauseDecisions;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.StandbyState.Order;
import barnabas.metadata.image.Topic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes one point, in steps that each wait for all brokers. Owned by its shard's loop.
///
/// 1. Read the start offsets. A log that is trimmed up to a group's offset then starts before the
///    offset that the point has for that group.
/// 2. Pause the transaction coordinators. So a transaction that is in the point can't have read the
///    results of one that is not.
/// 3. Read the ends of the topics with positions: those of groups, connectors, queries and tables.
/// 4. Read all ends. They include what was read or written before a position was stored.
/// 5. End the pause, and learn which commits still lacked markers.
/// 6. Read the end of `_schemas`. It includes the schemas of all records.
///
/// No step uses a clock. Only the requests of a transaction that go to its coordinator wait.
public final class PointTaker {

  private final Shard shard;
  private final PointQueries queries;
  private final Consumer<PointAnswers> done;
  private final List<Integer> brokers;
  private final long pauseId;
  private final List<LogEnd> starts = new ArrayList<>();
  private final Map<Order, List<LogEnd>> ends = new EnumMap<>(Order.class);
  private final Map<Order, List<Uuid>> topicIds = new EnumMap<>(Order.class);
  private final List<PausedCoordinator> paused = new ArrayList<>();
  private final List<PausedCoordinator> resumed = new ArrayList<>();
  private String obstacle = "";

  public PointTaker(Shard shard, PointQueries queries, Consumer<PointAnswers> done) {
    this.shard = shard;
    this.queries = queries;
    this.done = done;
    this.brokers =
        shard.image().brokers().values().stream()
            .filter(each -> !each.fenced())
            .map(Broker::id)
            .toList();
    this.pauseId = shard.loop().nanos() * 31 + shard.links().nodeId();
  }

  public void start() {
    for (Topic topic : shard.image().topics().values()) {
      topicIds.computeIfAbsent(Order.of(topic.name()), _ -> new ArrayList<>()).add(topic.id());
    }
    findEnds(null, starts, this::pause);
  }

  private void pause() {
    if (obstacle.isEmpty()) {
      askCoordinators(false, paused, () -> findEnds(Order.POSITIONS, this::findRecordEnds));
    } else {
      // The silent broker would make the pause last until its limit.
      ends.put(Order.RECORDS, starts);
      findSchemaEnds();
    }
  }

  private void findRecordEnds() {
    findEnds(Order.RECORDS, () -> askCoordinators(true, resumed, this::findSchemaEnds));
  }

  private void findSchemaEnds() {
    findEnds(
        Order.SCHEMAS,
        () ->
            done.accept(
                new PointAnswers(
                    obstacle,
                    topicIds.values().stream().flatMap(List::stream).toList(),
                    starts,
                    ends,
                    paused,
                    resumed)));
  }

  private void findEnds(Order order, Runnable then) {
    if (topicIds.get(order) instanceof List<Uuid> ids) {
      List<LogEnd> found = ends.computeIfAbsent(order, _ -> new ArrayList<>());
      findEnds(order == Order.RECORDS ? null : ids, found, then);
    } else {
      then.run();
    }
  }

  private void findEnds(@Nullable List<Uuid> ids, List<LogEnd> found, Runnable then) {
    askAll(new FindLogEnds(ids), LogEndsFound.class, each -> found.addAll(each.logs()), then);
  }

  private void askCoordinators(boolean endsPause, List<PausedCoordinator> found, Runnable then) {
    askAll(
        new PauseDecisions(pauseId, endsPause),
        DecisionsPaused.class,
        each -> found.addAll(each.coordinators()),
        then);
  }

  private <A extends BrokerMessage> void askAll(
      BrokerMessage question, Class<A> expected, Consumer<A> answered, Runnable then) {
    ResultCollector.<Integer, Optional<A>>all(
        brokers,
        (broker, answer) -> queries.ask(broker, question, expected, answer),
        answers -> {
          for (int i = 0; i < answers.size(); i++) {
            answers.get(i).ifPresent(answered);
            if (answers.get(i).isEmpty()) {
              obstacle = "broker " + brokers.get(i) + " does not answer";
            }
          }
          then.run();
        });
  }
}
