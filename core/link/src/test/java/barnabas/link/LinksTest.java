package barnabas.link;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinksTest {
  private static final Peer TWO = new Peer(2, new Network.Address("two", 9093));

  private final SimWorld world = new SimWorld(1);
  private final List<String> heard = new ArrayList<>();
  private final List<Runnable> answers = new ArrayList<>();
  private final Links one = links("one", 1);
  private Links two = listening();

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 5_000, Integer.MAX_VALUE})
  void messagesArriveWholeAndInOrderHoweverTheStreamIsCut(int bytesAtOnce) {
    world.node("two").reads(new SimNode.Reading(bytesAtOnce, 1));
    List<String> texts = List.of("a", "b".repeat(4_090), "c", "d".repeat(30_000), "e");
    Dialer dialer = dial(TWO, Service.QUORUM);

    on(one, () -> texts.forEach(text -> dialer.link().send(out -> out.string(text, true))));

    assertThat(heard).endsWith(texts.toArray(String[]::new));
  }

  @Test
  void aKilledPeerRefusesAtOnceAndIsReachedWhenItIsBack() {
    Dialer dialer = dial(TWO, Service.QUORUM);

    world.node("two").kill();
    assertThat(world.runUntil(() -> dialer.link().wasRefused(), 10)).isTrue();

    two = listening();
    assertThat(world.runUntil(() -> dialer.link().isOpen(), 300)).isTrue();
  }

  @Test
  void neitherAResetNorACutCountsAsDeath() {
    Dialer dialer = dial(TWO, Service.QUORUM);

    world.wires().cut("one", "two");
    world.node("one").resetConnections();

    assertThat(world.runUntil(() -> dialer.link().wasRefused(), 30_000)).isFalse();
    assertThat(heard).contains("the handshake timed out");
  }

  @Test
  void aNodeThatDialsTheWrongPlaceHearsWhy() {
    dial(new Peer(3, TWO.address()), Service.QUORUM);
    dial(TWO, Service.REPLICATION);
    one.join("other");
    dial(TWO, Service.QUORUM);

    assertThat(heard)
        .contains(
            "node 1 expects node 3 at the address of node 2",
            "node 2 belongs to cluster ours, but node 1 to cluster other")
        .anyMatch(reason -> reason.contains("does not serve REPLICATION"));
  }

  @Test
  void aNodeWithoutAClusterReachesOnlyTheQuorum() {
    one.join("");

    assertThat(dial(TWO, Service.QUORUM).link().isOpen()).isTrue();
    assertThat(dial(TWO, Service.COMMANDS).link().isOpen()).isFalse();
  }

  @Test
  void aMessageAboveTheLimitClosesTheLink() {
    two.serve(Service.HEARTBEATS, Hearing::new);
    Dialer dialer = dial(TWO, Service.HEARTBEATS);

    on(one, () -> dialer.link().send(out -> out.bytes(ByteBuffer.allocate(70_000), true)));

    assertThat(heard).anyMatch(reason -> reason.endsWith("the limit is 65536"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  void aLongQueueClosesTheLinkOnlyIfItHasManyMessages(int mebibytesEach) {
    ByteBuffer records = ByteBuffer.allocate(mebibytesEach << 20);
    List<Link> accepted = new ArrayList<>();
    two.serve(
        Service.REPLICATION,
        () ->
            (link, _) -> {
              accepted.add(link);
              for (int i = 0; i < 300 / mebibytesEach; i++) {
                link.send(out -> out.records(Payload.of(records.duplicate()), true));
              }
            });
    Dialer dialer = dial(TWO, Service.REPLICATION);

    one.loop().post(() -> dialer.link().send(out -> out.string("more", true)));
    world.runUntil(() -> !accepted.isEmpty(), 100);

    assertThat(accepted.getFirst().isOpen()).isEqualTo(mebibytesEach > 1);
  }

  @Test
  void answersFindTheirCallsInAnyOrder() {
    Caller caller = new Caller(one, TWO, Service.COMMANDS);
    call(caller, "first");
    call(caller, "second");

    on(two, () -> answers.reversed().forEach(Runnable::run));

    assertThat(heard).containsExactly("second: second", "first: first");
  }

  @Test
  void aFailedCallSaysWhetherItWasSent() {
    Caller caller = new Caller(one, TWO, Service.COMMANDS);
    call(caller, "first");

    world.node("two").kill();
    world.runFor(10);
    call(caller, "second");

    assertThat(heard).containsExactly("first: sent", "second: not sent");
  }

  @Test
  void aCallThatTimedOutIsNotSentLater() {
    world.node("two").pause(800);

    call(new Caller(one, TWO, Service.COMMANDS), "late");
    world.runFor(2_000);

    assertThat(heard).containsExactly("late: not sent");
    assertThat(answers).isEmpty();
  }

  private void call(Caller caller, String text) {
    var reply =
        new Caller.Reply<String>() {
          @Override
          public void answered(String answer) {
            heard.add(text + ": " + answer);
          }

          @Override
          public void failed(String reason, boolean sent) {
            heard.add(text + (sent ? ": sent" : ": not sent"));
          }
        };
    on(one, () -> caller.call(out -> out.string(text, true), in -> in.string(true), 500, reply));
  }

  private Dialer dial(Peer peer, Service service) {
    List<Dialer> made = new ArrayList<>();
    on(one, () -> made.add(new Dialer(one, peer, service, new Hearing())));
    return made.getFirst();
  }

  private void on(Links links, Runnable task) {
    links.loop().post(task);
    world.runFor(100);
  }

  private Links links(String host, int id) {
    Links links = new Links(world.node(host).loop("loop"), world.node(host).network(), id);
    links.join("ours");
    return links;
  }

  private Links listening() {
    Links links = links("two", 2);
    Callee echo =
        (_, request, answer) ->
            answers.add(() -> answer.send(out -> out.string(request.string(true), true)));
    links.serve(Service.QUORUM, Hearing::new);
    links.serve(Service.COMMANDS, () -> echo);
    world
        .node("two")
        .network()
        .listen(
            links.loop(),
            TWO.address(),
            List.of(links.loop()),
            _ -> links.accept(),
            Outcome.of(_ -> {}, cause -> heard.add(cause.getMessage())));
    return links;
  }

  private final class Hearing implements LinkHandler {
    @Override
    public void received(Link link, ByteBuffer message) {
      heard.add(new Reader(message).string(true));
    }

    @Override
    public void closed(Link link, String reason) {
      heard.add(reason);
    }
  }
}
