package barnabas.copy.standby;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.Transactions;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.state.KeptGroups;
import barnabas.metadata.image.StandbyState;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.DeleteTopicsResponse.DeletableTopicResult;
import barnabas.world.Loop;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The source replaces a topic by another of its name, and commits a transaction in that and in a
/// second topic. Wherever the copier crashes, a promotion shows the state before or after all that.
@Tag("slow")
class RecreatedTopicTest {

  @Test
  void aPromotionShowsTheOldTopicOrTheNewOneWithItsWholeTransaction() {
    Set<List<String>> states = new HashSet<>();
    boolean hasCrashed = true;
    for (int calls = 1; hasCrashed; calls++) {
      var scene = new Scene(new SimWorld(calls));
      scene.commit("old");
      scene.copy(Long.MAX_VALUE);
      scene.recreateInput();
      scene.commit("new");

      hasCrashed = !scene.copy(calls);

      states.add(scene.promote());
    }
    assertThat(states)
        .containsExactlyInAnyOrder(List.of("old", "old"), List.of("new", "old", "new"));
  }

  private static final class Scene {
    private final SimWorld world;
    private final SimulatedCluster east;
    private final SimulatedCluster west;
    private final Endpoint atEast;
    private int commands;

    Scene(SimWorld world) {
      this.world = world;
      east = new SimulatedCluster(world, "east", 1);
      west = new SimulatedCluster(world, "west", 1);
      atEast = command().endpoint(east, "test");
      Applications.createTopics(atEast);
    }

    void recreateInput() {
      atEast.<DeletableTopicResult>ask((one, reply) -> one.deleteTopic("input", reply));
      atEast.<CreatableTopicResult>ask(
          (one, reply) ->
              one.createTopic("input", Applications.PARTITIONS, (short) 1, Map.of(), reply));
    }

    void commit(String value) {
      SimNode machine = world.node("producer-" + value);
      Loop loop = machine.loop("producer");
      var settings =
          ProducerSettings.of(Map.of("bootstrap.servers", east.address(), "transactional.id", "t"));
      var producer = new Producer(loop, machine.network(), machine.randomness(), settings);
      world.awaitDone(
          60_000,
          done ->
              loop.post(
                  () ->
                      producer
                          .transactions()
                          .begin(
                              then(
                                  () -> {
                                    send(producer, "input", value);
                                    send(producer, "output", value);
                                    producer.transactions().commit(then(done));
                                  }))));
    }

    /// @return false if the copier has crashed
    boolean copy(long callsUntilCrash) {
      SimulatedCommand command = command();
      command.crashAfter(callsUntilCrash);
      try {
        var wanted = new StandbyState.Source("", east.address(), "", "");
        new Following(
                command.site(west, Following.HOLDER_PREFIX),
                command.endpoint(east, "copier"),
                wanted,
                _ -> {})
            .awaitPoint();
        return true;
      } catch (SimulatedCommand.Crash _) {
        return false;
      }
    }

    /// @return the values of both topics
    List<String> promote() {
      Site site = command().site(west, "");
      new Promotion(site, new KeptGroups(List.of()), false, false).run();
      var contents = new ClusterContents(site.endpoint());
      return Stream.of("input", "output").flatMap(each -> contents.values(each).stream()).toList();
    }

    private static void send(Producer producer, String topic, String value) {
      var record =
          new ProducerRecord(topic, 0, ProducerRecord.NOW, null, UTF_8.encode(value), List.of());
      assertThat(producer.send(record, Delivery.of((_, _) -> {}, (_, text) -> fail(text))))
          .isTrue();
    }

    private static Reply<Transactions.Identity> then(Runnable next) {
      return Reply.of(_ -> next.run(), (_, text) -> fail(text));
    }

    private SimulatedCommand command() {
      return new SimulatedCommand(world.node("command-" + ++commands), System.err);
    }
  }
}
