package barnabas.tools.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.TopicPartition;
import barnabas.tools.CommandResult;
import barnabas.tools.backup.ClientView;
import barnabas.tools.backup.ClusterChanges;
import barnabas.tools.backup.ClusterChanges.Change;
import barnabas.tools.backup.TestCluster;
import com.github.difflib.DiffUtils;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Changes a real primary at random, as the model of backups does: unclean elections, rollbacks,
/// purged tombstones, recreated topics. Clients must see the same in its standby after each change,
/// and its queue must go on alike after a promotion.
@Tag("slow")
class StandbyChangesTest {
  private static final int CHANGES = Integer.getInteger("barnabas.changes", 4);

  @TempDir Path folder;

  private final List<Change> history = new ArrayList<>();

  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theStandbyShowsWhatItsSourceDoes(long seed) throws Exception {
    var random = new Random(new SplittableRandom(seed).nextLong());
    List<Change> left = new ArrayList<>(List.of(Change.values()));
    Collections.shuffle(left, random);
    try (var source = cluster("source", 3, random);
        var standby = cluster("standby", 1, random)) {
      var changes = new ClusterChanges(source, random, () -> copy(source, standby));
      changes.traffic();
      copy(source, standby);
      for (Change change : left.subList(0, CHANGES)) {
        history.add(change);
        changes.apply(change);
        changes.traffic();
        copy(source, standby);
      }

      standby.run("standby promote --execute").done();

      var jobs = new TopicPartition("jobs", 0);
      long gap =
          standby.endpoint().endOffsets(List.of(jobs)).get(jobs)
              - source.endpoint().endOffsets(List.of(jobs)).get(jobs);
      assertThat(new ClientView(standby).finishJobs("last"))
          .map(
              line ->
                  Pattern.compile("\\b2\\d{9}\\b")
                      .matcher(line)
                      .replaceAll(offset -> String.valueOf(Long.parseLong(offset.group()) - gap)))
          .containsExactlyInAnyOrderElementsOf(new ClientView(source).finishJobs("last"));
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("seed " + seed + " after " + history, failure);
    }
  }

  /// The copier may refuse only after a change that explains it. Its advice is then followed.
  private void copy(TestCluster source, TestCluster standby) {
    String from = " --from " + source.address;
    CommandResult result = standby.run("standby follow --once" + from);
    if (result.err().contains("standby rejoin")) {
      assertThat(history.getLast()).isIn(Change.UNCLEAN_ELECTION, Change.ROLLBACK, Change.PURGE);
      standby
          .run(
              "standby rejoin --execute --save " + folder.resolve("unsent" + history.size()) + from)
          .done();
      result = standby.run("standby follow --once" + from);
    }
    result.done();
    assertThat(
            DiffUtils.diff(new ClientView(source).read(), new ClientView(standby).read())
                .getDeltas())
        .isEmpty();
  }

  private TestCluster cluster(String name, int nodes, Random random) throws Exception {
    return new TestCluster(
        folder.resolve(name),
        nodes,
        Map.of(
            "default.replication.factor",
            Integer.toString(nodes),
            "log.unload.idle.ms",
            "40",
            "log.unload.replicas.threshold",
            random.nextBoolean() ? "0" : "2000"));
  }
}
