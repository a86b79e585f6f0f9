package barnabas.testkit.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterTest {
  private static final int KILLS = Integer.getInteger("barnabas.seeds", 3);

  private final Map<Integer, Integer> idsByNumber = new ConcurrentHashMap<>();
  private final AtomicInteger numbers = new AtomicInteger();
  private final Semaphore answered = new Semaphore(0);

  @Test
  void aRegistrationIsVisibleOnAllNodesOnceItIsAnswered() {
    try (var cluster = Barnabas.cluster(3)) {
      List<Rest> nodes = nodes(cluster);

      for (int number = 0; number < 30; number++) {
        int id = nodes.get(number % 3).register("s" + number, numbered(number));

        assertThat(nodes.get((number + 1) % 3).get("/schemas/ids/" + id).body())
            .contains("N" + number);
        assertThat(nodes.get((number + 2) % 3).get("/subjects").ok()).hasSize(number + 1);
      }
    }
  }

  @Test
  void killsOfTheLeaderLoseNoRegistrationAndGiveNoIdTwice() throws Exception {
    try (var cluster = Barnabas.cluster(3);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Rest> nodes = nodes(cluster);
      var stopped = new AtomicBoolean();
      List<Future<?>> clients = new ArrayList<>();
      try {
        for (int client = 0; client < 6; client++) {
          Rest node = nodes.get(client % 3);
          clients.add(threads.submit(() -> registerUntil(stopped, node, nodes)));
        }
        for (int kill = 0; kill < KILLS; kill++) {
          awaitRegistrations();
          int leader = cluster.leader("_schemas", 0);
          cluster.kill(leader);
          awaitRegistrations();
          cluster.revive(leader);
        }
      } finally {
        stopped.set(true);
      }
      for (Future<?> client : clients) {
        client.get();
      }

      assertThat(idsByNumber.values()).doesNotHaveDuplicates();
      for (Rest node : nodes) {
        Map<Integer, Integer> stored = new ConcurrentHashMap<>();
        node.get("/schemas")
            .ok()
            .forEach(
                each ->
                    stored.put(
                        Integer.valueOf(each.path("subject").asText()), each.path("id").asInt()));
        assertThat(stored).containsAllEntriesOf(idsByNumber);
        assertThat(stored.values()).doesNotHaveDuplicates();
      }
    }
  }

  private void registerUntil(AtomicBoolean stopped, Rest usual, List<Rest> nodes) {
    while (!stopped.get()) {
      int number = numbers.incrementAndGet();
      for (Rest node : Stream.concat(Stream.of(usual), nodes.stream()).toList()) {
        if (tryRegister(node, number)) {
          answered.release();
          break;
        }
      }
    }
  }

  private boolean tryRegister(Rest node, int number) {
    try {
      Rest.Answer answer = node.offer(Integer.toString(number), numbered(number));
      if (answer.status() >= 500) {
        return false;
      }
      idsByNumber.put(number, answer.ok().path("id").asInt());
      return true;
    } catch (UncheckedIOException _) {
      // The node is killed.
      return false;
    }
  }

  private void awaitRegistrations() throws InterruptedException {
    answered.drainPermits();
    assertThat(answered.tryAcquire(30, 60, TimeUnit.SECONDS)).isTrue();
  }

  private static List<Rest> nodes(Barnabas cluster) {
    return Stream.of(cluster.schemaRegistryUrl().split(",")).map(Rest::new).toList();
  }

  private static ObjectNode numbered(int number) {
    return Rest.schema("AVRO", "{'type':'fixed','name':'N" + number + "','size':1}");
  }
}
