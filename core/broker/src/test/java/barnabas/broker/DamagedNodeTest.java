package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.UsedDisks.End;
import barnabas.broker.UsedDisks.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [DamagedNode] with each damage of each kind of file that the nodes have written, after a
/// stop and after a kill. `-Dbarnabas.damage=N` runs N seeds of every order, also with power cuts
/// and two log directories.
@Tag("slow")
final class DamagedNodeTest {
  private static final int SEEDS = Integer.getInteger("barnabas.damage", 0);

  /// Written by the host, by Kafka Connect and by `cluster rejoin`. They hold no records.
  private static final Set<String> OF_OTHER_MODULES =
      Set.of(".lock", ".new/", "connect/", "barnabas.fence");

  /// One in so many cases runs without the tag `long`. It is odd, since the orders alternate.
  private static final int SAMPLE_STEP = 5;

  private static final List<String> ORDERS = List.of("132", "312", "123", "213", "231", "321");

  @ParameterizedTest
  @MethodSource
  void aClusterLosesNothing(DamagedNode each) throws IOException {
    each.run();
  }

  static Stream<DamagedNode> aClusterLosesNothing() {
    return cases(3, ORDERS, true);
  }

  @ParameterizedTest
  @CsvSource({"132, 6", "231, 10"})
  void anOlderCopyOfALogStoresNoDeletedBatchAgain(String order, long seed) throws IOException {
    UsedDisks disks = UsedDisks.of(History.of(3, End.KILL));

    new DamagedNode(disks, "data", "LOG/", FileDamage.OLDER_COPY, order, seed).run();
  }

  @ParameterizedTest
  @MethodSource
  void aSingleNodeNamesItsLosses(DamagedNode each) throws IOException {
    each.run();
  }

  static Stream<DamagedNode> aSingleNodeNamesItsLosses() {
    return cases(1, List.of("1"), true);
  }

  @ParameterizedTest
  @MethodSource
  @Tag("long")
  void theSameHoldsInTheOtherCases(DamagedNode each) throws IOException {
    each.run();
  }

  static Stream<DamagedNode> theSameHoldsInTheOtherCases() {
    return Stream.concat(cases(3, ORDERS, false), cases(1, List.of("1"), false));
  }

  /// A kind that the workload does not create is not damaged.
  @Test
  void theDisksHaveEveryKindOfFileThatTheFormatLists() throws IOException {
    List<String> listed =
        Pattern.compile("── (\\S+)")
            .matcher(Files.readString(Path.of("../../docs/format/log.md")))
            .results()
            .map(each -> FileDamage.kindOf(each.group(1)))
            .filter(each -> !OF_OTHER_MODULES.contains(each))
            .toList();

    Stream<String> written =
        kinds(History.of(3, End.KILL), "data").stream()
            .map(each -> each.replaceFirst("^\\w+/(?=.)", ""));

    assertThat(written).hasSameElementsAs(listed);
  }

  private static Set<String> kinds(History history, String directory) {
    return FileDamage.byKind(UsedDisks.of(history).machines(0).machine(1).medium(directory))
        .keySet();
  }

  private static Stream<DamagedNode> cases(int count, List<String> orders, boolean ofSample) {
    String only = System.getProperty("barnabas.damage.only", "");
    List<DamagedNode> all =
        histories(count).stream().flatMap(history -> cases(history, orders).stream()).toList();
    return IntStream.range(0, all.size())
        .filter(index -> (index % SAMPLE_STEP == 0) == ofSample)
        .mapToObj(all::get)
        .filter(each -> each.toString().matches(".*(" + only + ").*"));
  }

  private static List<DamagedNode> cases(History history, List<String> orders) {
    List<DamagedNode> cases = new ArrayList<>();
    for (String directory : history.directories()) {
      kinds(history, directory).forEach(kind -> add(cases, history, directory, kind, orders));
      if (history.count() > 1) {
        // The guarantees let an older directory start only while the other voters run.
        add(cases, history, directory, FileDamage.DIRECTORY, List.of("231", "321"));
      }
    }
    return cases;
  }

  private static void add(
      List<DamagedNode> cases,
      History history,
      String directory,
      String kind,
      List<String> orders) {
    for (FileDamage damage : FileDamage.values()) {
      for (int i = 0; damage.appliesTo(kind) && i < Math.max(1, SEEDS * orders.size()); i++) {
        // In the first two orders, node 1 meets only the node that has missed records.
        int order = (SEEDS > 0 ? i : cases.size() % 2) % orders.size();
        cases.add(
            new DamagedNode(
                UsedDisks.of(history), directory, kind, damage, orders.get(order), cases.size()));
      }
    }
  }

  private static List<History> histories(int count) {
    if (SEEDS == 0 && count == 1) {
      return List.of(
          History.of(1, End.KILL),
          History.of(1, End.STOP),
          new History(1, End.POWER_CUT, false, true, List.of("data", "second")));
    }
    if (SEEDS == 0) {
      return List.of(History.of(count, End.KILL), History.of(count, End.STOP));
    }
    List<History> histories = new ArrayList<>();
    for (End end : End.values()) {
      histories.add(History.of(count, end));
      histories.add(new History(count, end, count > 1, false, List.of("data")));
      histories.add(new History(count, end, count > 1, true, List.of("data", "second")));
      if (count > 1) {
        histories.add(new History(count, end, false, true, List.of("data")));
      }
    }
    return histories;
  }
}
