package barnabas.tools.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.StartRefused;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `cluster move-dir` with a real broker that has two log directories.
@Timeout(60)
final class MoveDirCommandTest {
  @TempDir Path folder;
  private String first;
  private String second;
  @AutoClose private Broker broker;

  @BeforeEach
  void start() throws StartRefused {
    first = folder.resolve("a").toString();
    second = folder.resolve("b").toString();
    broker = new Broker(folder, Map.of("log.dirs", first + "," + second));
    broker.run("topics", "create", "t", "--partitions", "1").done();
    broker.input("one\ntwo\n", "produce", "t").done();
    move("--to", second, "--execute").done();
  }

  @Test
  void aDirectoryIsEmptiedOnlyWhenTold() {
    assertThat(move("--from", second).done()).hasSize(3).last().asString().contains("--execute");
    assertThat(move("--from", second + "/", "--execute").done()).endsWith("done");

    assertThat(move("--to", first, "--json").out().strip()).isEqualTo("[]");
    assertThat(broker.run("consume", "t").done()).containsExactly("one", "two");
    assertThat(move("--to", second, "--throttle", "50").done()).contains("the throttle is 50 B/s");
    assertThat(move("--to", "/nowhere").refused()).contains(first, second);
    assertThat(move("--topic", "t", "--partition", "1").refused()).contains("no replica of t-1");
    assertThat(move("--partition", "0").misused()).contains("--topic");
  }

  @Test
  void cancellingEndsTheWaitingCommandAndLeavesNoThrottle() {
    var slow =
        CompletableFuture.supplyAsync(() -> move("--to", first, "--throttle", "1", "--execute"));
    while (move().done().size() < 2) {
      assertThat(slow).isNotDone();
    }

    move("--cancel", "--execute").done();

    assertThat(slow.join().err()).contains("t-0 is not in " + first);
    assertThat(move().done()).containsExactly("no replica is moving");
    assertThat(broker.run("configs", "describe", "--broker", "1").done())
        .noneMatch(line -> line.contains("replica.alter"));
  }

  @Test
  void aCordonThatOutlivesItsDirectoryIsShownAndFillRemovesIt() throws StartRefused {
    broker.run("configs", "set", "--broker", "1", "cordoned.log.dirs=" + second).done();
    move("--from", second, "--execute").done();
    broker.close();
    broker = new Broker(folder, Map.of("log.dirs", first));

    assertThat(broker.run("cluster").out()).contains("Node 1 is cordoned");
    broker.run("cluster", "fill", "1", "--execute").done();

    broker.run("topics", "create", "u").done();
  }

  private CommandResult move(String... options) {
    return broker.run(
        Stream.concat(Stream.of("cluster", "move-dir", "1"), Stream.of(options))
            .toArray(String[]::new));
  }
}
