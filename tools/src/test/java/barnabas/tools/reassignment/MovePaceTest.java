package barnabas.tools.reassignment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.facts.Move;
import barnabas.admin.text.Sizes;
import barnabas.client.TopicPartition;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests how many moves run at a time, their rate, and how both are reported.
class MovePaceTest {

  @Test
  void onlyAnInternalPartitionMayGrowOnItsWay() {
    var internal =
        new Move(new TopicPartition("__consumer_offsets", 0), List.of(1, 2), List.of(2), 0);
    var other = new Move(new TopicPartition("t", 0), List.of(1, 2), List.of(2), 0);

    assertThat(internal.leadsTo(List.of(2, 3))).isTrue();
    assertThat(internal.leadsTo(List.of(1, 2, 3))).as("cancelled").isFalse();
    assertThat(other.leadsTo(List.of(2, 3))).isFalse();
  }

  @Test
  void aBrokerCopiesFewLargePartitionsAtATime() {
    var queue = new MoveQueue(moves(10, MoveQueue.LARGE_BYTES));

    List<Move> first = queue.take(List.of());

    assertThat(first).hasSize(MoveQueue.LARGE_PER_BROKER_MAX);
    assertThat(queue.take(first)).isEmpty();
    assertThat(queue.take(first.subList(1, first.size()))).hasSize(1);
  }

  @Test
  void aMoveThatIsStuckGetsItsNewTargetAlthoughNoOtherMayBegin() {
    List<Move> stuck = new MoveQueue(moves(1000, 0)).take(List.of());
    var diverted = new Move(stuck.getFirst().partition(), List.of(2), List.of(3), 0);

    assertThat(stuck).hasSize(MoveQueue.MOVES_MAX);
    assertThat(new MoveQueue(List.of(diverted)).take(stuck)).containsExactly(diverted);
  }

  @Test
  void progressTellsTheTimeLeftOrWhyItCannot() {
    var reported = new ByteArrayOutputStream();
    var terminal =
        new Terminal(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            new PrintStream(reported, true, StandardCharsets.UTF_8));
    long[] seconds = {0};
    var progress = new MoveProgress(terminal, () -> seconds[0] * 1_000_000_000L);

    for (; seconds[0] <= 50; seconds[0]++) {
      progress.report(
          2, Math.max(30, 40 - seconds[0]) << 20, seconds[0] < 50 ? List.of() : List.of(4));
    }

    assertThat(reported.toString(StandardCharsets.UTF_8).lines())
        .startsWith("10.0 MiB of 40.0 MiB, 2 partitions to go, 1.0 MiB/s, 30 s left")
        .endsWith(
            "10.0 MiB of 40.0 MiB, 2 partitions to go; not catching up",
            "10.0 MiB of 40.0 MiB, 2 partitions to go; waiting for the nodes [4]");

    reported.reset();
    for (int movesLeft = 100; movesLeft > 0; movesLeft--, seconds[0]++) {
      progress.report(movesLeft, 0, List.of());
    }

    assertThat(reported.toString(StandardCharsets.UTF_8))
        .as("empty partitions that move")
        .contains("to go")
        .doesNotContain("not catching up");
  }

  @Test
  void ratesHaveUnits() {
    assertThat(List.of("1000", "2k", "50MB/s", "1.5GiB"))
        .map(Sizes::rate)
        .containsExactly(1000L, 2048L, 50L << 20, 3L << 29);
    for (String wrong : List.of("", "0", "-1", "fast", "5Mbit")) {
      assertThatThrownBy(() -> Sizes.rate(wrong)).hasMessageContaining("is not a rate");
    }
  }

  private static List<Move> moves(int count, long bytes) {
    return IntStream.range(0, count)
        .mapToObj(i -> new Move(new TopicPartition("t", i), List.of(1), List.of(2), bytes))
        .toList();
  }
}
