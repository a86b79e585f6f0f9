package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.StreamsFixture.Member;
import barnabas.coordinator.membership.ConsumerGroupSettings.Timeouts;
import barnabas.coordinator.membership.StreamsGroupSettings;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a streams group through random joins, leaves, lost responses, new coordinators and changes
/// of its topics and settings.
@Tag("slow")
class StreamsGroupSimulationTest {

  @Test
  void noTaskRunsTwiceAndTheGroupEndsBalanced() {
    for (int seed = 0; seed < Integer.getInteger("barnabas.seeds", 40); seed++) {
      run(seed);
    }
  }

  private static void run(int seed) {
    var random = new Random(seed);
    var group = new StreamsFixture(seed);
    List<Member> members = new ArrayList<>(List.of(group.member("first", "p0")));
    int partitions = 4;
    for (int step = 0; step < 300; step++) {
      Member one = members.get(random.nextInt(members.size()));
      switch (random.nextInt(25)) {
        case 0, 1 -> members.add(group.member("m" + step, "p" + random.nextInt(4)));
        case 2 -> {
          if (members.size() > 1) {
            members.remove(one);
            group.send(one.request().withTopology(null).withMemberEpoch(-1));
          }
        }
        case 3 -> group.restart();
        case 4 -> {
          group.topics.put("in", ++partitions);
          group.topics.put("log", partitions);
        }
        case 5 ->
            group.settings =
                new StreamsGroupSettings(Timeouts.DEFAULT, 0, random.nextInt(3), List.of(), 1_000);
        case 6, 7 -> group.send(one.request());
        default -> beat(one);
      }
      assertThat(running(members, false)).as("seed %d", seed).doesNotHaveDuplicates();
      assertThat(running(members, true)).as("seed %d", seed).doesNotHaveDuplicates();
    }

    members.forEach(StreamsGroupSimulationTest::beat);
    group.settle(members.toArray(Member[]::new));

    long processes = members.stream().map(member -> member.processId).distinct().count();
    long copies = 1 + Math.min(group.settings.standbyReplicas(), processes - 1);
    IntSummaryStatistics loads =
        members.stream().mapToInt(member -> member.active.size()).summaryStatistics();
    assertThat(loads.getSum()).as("seed %d", seed).isEqualTo(partitions);
    assertThat(loads.getMax() - loads.getMin()).as("seed %d", seed).isLessThanOrEqualTo(1);
    assertThat(running(members, true)).as("seed %d", seed).hasSize((int) copies * partitions);
  }

  /// A fenced member stops its tasks, and joins again with its next heartbeat.
  private static void beat(Member member) {
    if (member.beat().errorCode() != 0) {
      member.epoch = 0;
      member.active = List.of();
      member.standby = List.of();
    }
  }

  /// The active tasks, or else the state directories in use: one for each task and process.
  private static List<String> running(List<Member> members, boolean directories) {
    List<String> running = new ArrayList<>();
    for (Member member : members) {
      Stream.concat(member.active.stream(), directories ? member.standby.stream() : Stream.empty())
          .forEach(task -> running.add((directories ? member.processId : "") + "/" + task));
    }
    return running;
  }
}
