package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.LocalNodes;
import barnabas.host.Server;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands on a real cluster, also while nodes are down.
class ThreeNodesTest {
  private static final long WAIT_NANOS = 30_000_000_000L;

  @TempDir Path folder;
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final SortedMap<Integer, Server> running = new TreeMap<>();
  private LocalNodes nodes;

  @BeforeEach
  void start() throws Exception {
    nodes = LocalNodes.of(3, 0);
    var shared =
        Map.of("offsets.topic.num.partitions", "3", "group.initial.rebalance.delay.ms", "0");
    Server.start(nodes, folder, shared, failures::add)
        .forEach(server -> running.put(running.size() + 1, server));
    run("topics create flights --partitions 3").done();
  }

  @AfterEach
  void stop() {
    running.values().forEach(Server::stopWithCluster);
    assertThat(failures).isEmpty();
  }

  @Test
  void theScreenSaysWhatToDoFromTheLossOfANodeToItsReturn() throws Exception {
    run("topics create lone --partitions 3 --replication-factor 1").done();
    run("groups reset readers --topic lone --to-earliest --execute").done();
    assertThat(run("cluster unregister 1").refused()).contains("stop it first");

    running.remove(1).stopWithCluster();

    Ran screen = once("Node 1 is down");
    assertThat(screen.code()).isOne();
    assertThat(screen.out())
        .containsPattern("\n9 +6 +6 +0 +1\n")
        .contains("1 partition can't be read or written. Start node 1.", "Stop no other voter");
    assertThat(run("cluster --json").out()).contains("\"atMinIsr\":6,", "\"state\":\"down\"");
    assertThat(run("topics describe lone").done())
        .anyMatch(line -> line.matches("\\d +- +\\[1].* - +-"));
    assertThat(run("groups describe readers").out()).contains("not counting 1 partition");
    assertThat(run("cluster elect --unclean").out())
        .contains("lost for good", "nothing was changed");
    assertThat(run("cluster elect --unclean --execute").refused()).contains("no election for 1");
    assertThat(run("cluster remove-voter 2").refused()).contains("too few voters");
    assertThat(run("cluster unregister 1").refused()).contains("the last copy");
    running.put(1, Server.start(nodes.keys(1, folder), failures::add));
    once("\n9 +0 +0 +0 +0\n");
    run("cluster elect").done();
    once("All is well").done();
  }

  @Test
  void nodesLeaveAndJoinUntilThereIsNoQuorum() {
    assertThat(run("cluster remove-voter 3").done())
        .contains("node 3 votes no more; 0 of 2 voters may fail");
    once("cluster add-voter 3");
    assertThat(run("cluster add-voter 3").done()).contains("node 3 votes; 1 of 3 voters may fail");
    assertThat(run("cluster add-voter 4").refused()).contains("no running controller");

    running.remove(3).stopWithCluster();
    once("Node 3 is down");
    assertThat(run("cluster unregister 3").out()).contains("3 partitions will lack a replica");
    running.remove(2).stopWithCluster();

    assertThat(once("There is no quorum").out()).contains("Start the nodes [2, 3]");
  }

  /// `cluster`, again and again until it shows this.
  private Ran once(String pattern) {
    long began = System.nanoTime();
    Ran ran = run("cluster");
    while (!Pattern.compile(pattern).matcher(ran.out()).find()) {
      assertThat(System.nanoTime() - began).as("%s in %s", pattern, ran).isLessThan(WAIT_NANOS);
      ran = run("cluster");
    }
    return ran;
  }

  private Ran run(String command) {
    return Ran.of("", (command + " -b " + nodes.bootstrapServers()).split(" "));
  }
}
