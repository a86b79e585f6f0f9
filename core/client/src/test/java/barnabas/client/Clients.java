package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimNode;
import java.util.Map;
import java.util.function.BiConsumer;

/// Creates clients on the loop `l` of a simulated node, and waits for their calls.
final class Clients {

  static Producer producer(SimNode node, Map<String, String> settings) {
    return new Producer(
        node.loop("l"), node.network(), node.randomness(), ProducerSettings.of(settings));
  }

  static Admin admin(SimNode node, Map<String, String> settings) {
    return new Admin(node.loop("l"), node.network(), ClientSettings.of(settings));
  }

  static void flush(SimNode node, Producer producer) {
    node.world().awaitDone(200_000, done -> node.loop("l").post(() -> producer.flush(done)));
  }

  static <C, T> Answer<T> call(SimNode node, C client, BiConsumer<C, Reply<T>> action) {
    Answer<T> answer = new Answer<>();
    node.loop("l").post(() -> action.accept(client, answer));
    assertThat(node.world().runUntil(answer::settled, 60_000)).isTrue();
    return answer;
  }

  /// Adapts a reply that takes any response.
  static <T> Reply<T> wide(Reply<Object> reply) {
    return Reply.of(reply::answered, reply::failed);
  }

  private Clients() {}
}
