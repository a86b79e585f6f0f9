package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ListGroupsResponse.ListedGroup;
import barnabas.wire.ListTransactionsResponse.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Lists the groups and transactions of three brokers, of which the leader has one of each.
class CoordinatorListingTest {
  private static final List<String> HOSTS = List.of("broker", "second", "third");

  static IntStream seeds() {
    return IntStream.range(0, 50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachEntryIsListedOnceWhileBrokersLearnOfElectionsAtDifferentTimes(int seed) {
    var world = new SimWorld(seed);
    var random = new Random(seed);
    List<FakeBroker> brokers = brokers(world);
    SimNode client = world.node("client");
    Admin admin = admin(client);
    var answer = new Answer<List<ListedGroup>>();
    var transactions = new Answer<List<TransactionState>>();

    client.loop("l").post(() -> admin.groups().listComplete(answer));
    client
        .loop("l")
        .post(() -> admin.transactions().listComplete(List.of(), List.of(), transactions));
    for (int epoch = 2; epoch < 8; epoch++) {
      int leader = 1 + random.nextInt(HOSTS.size());
      for (int i = 0, first = random.nextInt(3); i < 3; i++) {
        world.runFor(random.nextInt(4));
        brokers.get((first + i) % 3).leader = leader;
        brokers.get((first + i) % 3).leaderEpoch = epoch;
      }
    }

    assertThat(world.runUntil(() -> answer.settled() && transactions.settled(), 60_000)).isTrue();
    assertThat(answer.requireValue()).extracting(ListedGroup::groupId).containsExactly("g");
    assertThat(transactions.requireValue())
        .extracting(TransactionState::transactionalId)
        .containsExactly("t");
  }

  @Test
  void withoutALeaderOnlyThePlainListAnswers() {
    var world = new SimWorld(1);
    brokers(world).forEach(each -> each.leader = Topology.NO_LEADER);
    SimNode client = world.node("client");
    Admin admin = admin(client);

    Answer<List<ListedGroup>> plain = Clients.call(client, admin.groups(), GroupAdmin::list);
    Answer<List<ListedGroup>> complete =
        Clients.call(client, admin.groups(), GroupAdmin::listComplete);

    assertThat(plain.requireValue()).isEmpty();
    assertThat(complete.failure).contains("__consumer_offsets has no stable leader");
  }

  @Test
  void aTopicWhoseMetadataIsRefusedDoesNotPreventTheList() {
    var world = new SimWorld(1);
    brokers(world);
    SimNode client = world.node("client");
    Admin admin = admin(client);

    Answer<List<ListedGroup>> answer =
        Clients.call(
            client,
            new CoordinatorListing(admin, "bad"),
            (listing, reply) -> listing.complete(admin.groups()::list, reply));

    assertThat(answer.requireValue()).hasSize(1);
  }

  private static Admin admin(SimNode client) {
    return Clients.admin(
        client,
        Map.of(
            "bootstrap.servers", FakeBroker.ADDRESS.toString(), "default.api.timeout.ms", "30000"));
  }

  private static List<FakeBroker> brokers(SimWorld world) {
    List<FakeBroker> all = HOSTS.stream().map(host -> new FakeBroker(world.node(host))).toList();
    all.forEach(each -> each.hosts = HOSTS);
    return all;
  }
}
