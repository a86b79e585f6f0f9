package barnabas.sql.failover;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.type.Packed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Elections over a list that stands for the topic. In a round, each server sends one heartbeat.
class ElectionTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 100);
  private static final int PREFERRED = 2;
  private static final int SERVERS = 4;
  private static final int SETTLING_ROUNDS = Election.SESSION_TICKS + SERVERS * Election.TURN_TICKS;

  private final List<Map.Entry<Integer, ServerHeartbeat>> topic = new ArrayList<>();
  private final Map<Integer, Server> live = new TreeMap<>();
  private Random random = new Random(0);

  @Test
  void afterAnyFaultsOneServerLeadsAndKeepsLeading() {
    for (int seed = 0; seed < SEEDS; seed++) {
      random = new Random(seed);
      topic.clear();
      live.clear();
      startAll();
      for (int step = 0; step < 60; step++) {
        injectFault(1 + random.nextInt(SERVERS));
      }
      live.computeIfAbsent(1 + random.nextInt(SERVERS), Server::new);

      rounds(SETTLING_ROUNDS);

      List<Integer> leaders = leaders();
      assertThat(leaders).as("seed %d", seed).hasSize(1);
      if (live.containsKey(PREFERRED)) {
        assertThat(leaders).as("seed %d", seed).containsExactly(PREFERRED);
      }
      for (int round = 0; round < SETTLING_ROUNDS; round++) {
        rounds(1);
        assertThat(leaders()).as("seed %d", seed).isEqualTo(leaders);
      }
    }
  }

  @Test
  void onlyThePreferredServerIsTheFirstLeader() {
    live.put(1, new Server(1));

    rounds(2 * SETTLING_ROUNDS);

    assertThat(leaders()).isEmpty();
  }

  @Test
  void theLowestIdReplacesASilentLeaderUntilThatReturns() {
    startAll();

    live.remove(PREFERRED);
    rounds(Election.SESSION_TICKS - 1);
    assertThat(leaders()).isEmpty();
    rounds(2);
    assertThat(leaders()).containsExactly(1);

    live.put(PREFERRED, new Server(PREFERRED));
    rounds(Election.PREFERRED_TICKS);
    assertThat(leaders()).containsExactly(1);
    rounds(1);
    assertThat(leaders()).containsExactly(PREFERRED);
  }

  @Test
  void aLeaderThatResignsIsReplacedAtTheNextHeartbeat() {
    startAll();

    live.remove(PREFERRED).resign();
    rounds(1);

    assertThat(leaders()).containsExactly(1);
    assertThat(live.get(1).election.others()).extracting(Election.Server::id).containsExactly(3, 4);
  }

  @Test
  void aHeartbeatWithoutTheLastFieldIsNoResignation() {
    assertThat(ServerHeartbeat.of(Packed.of(1L, true, 7L, List.of())))
        .isEqualTo(new ServerHeartbeat(1, true, 7, Map.of(), false));
  }

  private void startAll() {
    IntStream.rangeClosed(1, SERVERS).forEach(id -> live.put(id, new Server(id)));
    rounds(1);
  }

  /// Kills, stops or starts a server, or lets some servers run while the others pause.
  private void injectFault(int id) {
    switch (random.nextInt(5)) {
      case 0 -> live.remove(id);
      case 1 -> {
        if (live.remove(id) instanceof Server stopped) {
          stopped.resign();
        }
      }
      case 2 -> live.computeIfAbsent(id, Server::new);
      default -> {
        List<Server> running = live.values().stream().filter(_ -> random.nextBoolean()).toList();
        for (int left = random.nextInt(SETTLING_ROUNDS); left > 0; left--) {
          round(running);
        }
      }
    }
  }

  private void rounds(int count) {
    for (int round = 0; round < count; round++) {
      live.values().forEach(Server::read);
      round(List.copyOf(live.values()));
    }
  }

  /// All decide before any reads, so claims can collide.
  private void round(List<Server> servers) {
    List<Server> order = new ArrayList<>(servers);
    Collections.shuffle(order, random);
    order.forEach(server -> server.send(server.election.nextEpoch(), false));
    for (Server server : order) {
      server.read();
      server.election.tick();
    }
  }

  private List<Integer> leaders() {
    return live.values().stream()
        .filter(server -> server.election.role() == Peers.Role.LEADER)
        .map(server -> server.id)
        .toList();
  }

  private final class Server {
    private final int id;
    private final Election election;
    private int position;

    Server(int id) {
      this.id = id;
      election = new Election(id, id == PREFERRED);
      read();
    }

    void read() {
      for (; position < topic.size(); position++) {
        election.observe(topic.get(position).getKey(), topic.get(position).getValue());
      }
    }

    void resign() {
      send(election.claimedEpoch(), true);
    }

    void send(long epoch, boolean stopping) {
      topic.add(Map.entry(id, new ServerHeartbeat(epoch, id == PREFERRED, 0, Map.of(), stopping)));
    }
  }
}
