package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.FoundLog;
import barnabas.log.recovery.Loss;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.image.ClusterImage;
import barnabas.sim.ports.SimMedium;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// One case of the damage tests: all nodes have ended, a kind of file of node 1 is damaged, and the
/// nodes start one by one. The method is that of Alagappan et al., "Protocol-Aware Recovery for
/// Consensus-Based Storage" (FAST 2018).
///
/// @param directory the damaged log directory
/// @param order the ids of the nodes, such as "132"
/// @param seed chooses the files, the places in them, and the age of a copy
record DamagedNode(
    UsedDisks disks, String directory, String kind, FileDamage damage, String order, long seed) {

  void run() throws IOException {
    if (disks.history().count() == 1) {
      assertLossesAreNamed();
    } else {
      assertNothingIsLost();
    }
  }

  /// Clients must see what they saw before: from the damaged node, and from the others.
  private void assertNothingIsLost() throws IOException {
    Nodes nodes = damaged();
    if (kind.equals("LOG/N.log") && seed % 4 < 2) {
      loseSnapshots(nodes.machine(1).medium(directory));
    }
    for (char id : order.toCharArray()) {
      nodes.launch(id - '0');
      nodes.world.runFor(6_000);
      followAdvice(nodes);
      retryBatches(nodes);
    }

    awaitInSync(nodes);
    nodes.submit(new ElectLeaders(false, null));
    retryBatches(nodes);
    assertSameView(nodes, "with node 1");
    nodes.stop(1);
    assertSameView(nodes, "without node 1");
    assertThat(nodes.failures).isEmpty();
  }

  /// The start must then find the producers in the damaged segments.
  private static void loseSnapshots(SimMedium disk) throws IOException {
    for (String path : FileDamage.byKind(disk).getOrDefault("LOG/N.producers", List.of())) {
      disk.lose(path);
    }
  }

  /// A batch that the damaged node stores again changes the view.
  private void retryBatches(Nodes nodes) {
    if (nodes.serves(1)) {
      Caller caller = nodes.caller(1);
      disks.sent().forEach(request -> caller.send(request, 9));
    }
  }

  /// A single node refuses to start, or names each offset that it has lost.
  private void assertLossesAreNamed() throws IOException {
    Nodes nodes = damaged();

    nodes.launch(1);
    nodes.world.runFor(2_000);

    if (nodes.failures.containsKey(1)) {
      assertThat(nodes.failures.get(1)).contains(kind.split("/", -1)[0]);
      return;
    }
    ClientView expected = disks.view();
    ClientView view = ClientView.of(nodes);
    assertHealthNamesLostEnds(nodes, view);
    assertThat(view.records().keySet()).isEqualTo(expected.records().keySet());
    view.records()
        .forEach(
            (name, records) -> {
              Set<Long> refused = view.refused().getOrDefault(name, new TreeSet<>());
              long lostFrom = lostFrom(nodes, name);
              SortedMap<Long, String> kept =
                  new TreeMap<>(expected.records().get(name).headMap(lostFrom));
              kept.keySet().removeAll(refused);
              // A lost record of a compacted topic uncovers the earlier one with its key.
              if (name.startsWith("compacted")
                  && (!refused.isEmpty() || lostFrom < Long.MAX_VALUE)) {
                records.keySet().retainAll(kept.keySet());
              }
              assertThat(records).as(name).isEqualTo(kept);
            });
    if (view.committed().matches("-?\\d+")
        && lostFrom(nodes, "__consumer_offsets-0") == Long.MAX_VALUE) {
      assertThat(view.committed()).isEqualTo(expected.committed());
    }
  }

  /// An incomplete last write is no problem: most power cuts leave one, which nobody has seen.
  private void assertHealthNamesLostEnds(Nodes nodes, ClientView view) {
    List<String> named =
        nodes.problems(1).stream()
            .filter(each -> each.kind() == ProblemKind.RECORDS_LOST)
            .map(Problem::subject)
            .toList();
    disks
        .view()
        .records()
        .forEach(
            (name, records) -> {
              String topic = name.substring(0, name.lastIndexOf('-'));
              Loss loss = found(nodes, name) instanceof FoundLog log ? log.loss() : Loss.END;
              if (loss == Loss.END
                  && !view.records().get(name).keySet().containsAll(records.keySet())) {
                assertThat(named).contains(topic);
              }
            });
  }

  /// The offset from which the start has reported a partition's records as possibly lost.
  private static long lostFrom(Nodes nodes, String partition) {
    if (found(nodes, partition) instanceof FoundLog log) {
      return log.loss() == Loss.NONE ? Long.MAX_VALUE : log.endOffset();
    }
    return 0;
  }

  /// Null for a log whose folder is gone.
  private static FoundLog found(Nodes nodes, String partition) {
    return nodes.node(1).directories().stream()
        .flatMap(each -> each.foundLogs().stream())
        .filter(
            each ->
                partition.equals(
                    nodes.image().topic(each.log().topicId()).name()
                        + "-"
                        + each.log().partition()))
        .findFirst()
        .orElse(null);
  }

  private Nodes damaged() throws IOException {
    Nodes nodes = disks.machines(seed);
    damage.apply(
        nodes.machine(1).medium(directory),
        kind,
        disks.older().stream().map(each -> each.get(directory)).toList(),
        nodes.machine(1).randomness());
    return nodes;
  }

  /// Does what the manual says for a node that refuses to start.
  private void followAdvice(Nodes nodes) {
    String refusal = nodes.failures.remove(1);
    if (refusal == null) {
      return;
    }
    String file = kind.split("/", -1)[0];
    assertThat(refusal).contains(file);
    assertThat(file).isIn("metadata", "journal", "journal.ring", "barnabas.identity");
    nodes.kill(1);
    SimMedium disk = nodes.machine(1).medium(directory);
    if (file.equals("barnabas.identity")) {
      assertThat(refusal).contains("empty this log directory");
      disk.become(SimMedium.Image.EMPTY);
    } else if (file.equals("journal")) {
      assertThat(refusal).contains("create the empty file 'journal.lost'");
      disk.createEmpty("journal.lost");
    } else {
      disk.revert(file, SimMedium.Image.EMPTY);
    }
    nodes.launch(1);
    nodes.world.runFor(6_000);
  }

  private static void awaitInSync(Nodes nodes) {
    nodes.await("all serve", () -> nodes.serves(1) && nodes.serves(2) && nodes.serves(3));
    for (int second = 0; second < 60 && !lagging(nodes).isEmpty(); second++) {
      nodes.world.runFor(1_000);
    }
    assertThat(lagging(nodes)).as("out of sync").isEmpty();
  }

  private static List<String> lagging(Nodes nodes) {
    ClusterImage image = nodes.image();
    return image.select(each -> each.isr().size() < 3).stream()
        .map(id -> image.topic(id.topicId()).name() + "-" + id.index() + " " + image.partition(id))
        .toList();
  }

  /// A read may be the first to find damage, and is then refused until the repair.
  private void assertSameView(Nodes nodes, String when) {
    ClientView view;
    int attempts = 0;
    do {
      nodes.world.runFor(2_000);
      view = ClientView.of(nodes);
    } while ((!view.refused().isEmpty() || !view.committed().matches("-?\\d+")) && ++attempts < 15);
    assertThat(view.differences(disks.view())).as(when).isEmpty();
  }
}
