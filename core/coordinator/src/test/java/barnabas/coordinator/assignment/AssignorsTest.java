package barnabas.coordinator.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.PartitionId;
import barnabas.sim.ports.SimRandomness;
import barnabas.wire.Uuid;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests the assignors on seeded random groups that change step by step. Each subscribed partition
/// has one owner that subscribes to its topic. `uniform` is balanced and moves as few partitions as
/// possible. `range` assigns ranges, the same ones for topics with the same subscribers.
class AssignorsTest {
  private static final int GROUPS = 300;
  private static final int STEPS = 12;
  private static final int TOPICS = 6;

  private final Assignor uniform = new UniformAssignor();
  private final Assignor range = new RangeAssignor();

  @Test
  void eachPartitionHasOneReaderOfItsTopic() {
    for (int seed = 0; seed < GROUPS; seed++) {
      Story scenario = new Story(seed, 50);
      for (int step = 0; step < STEPS; step++) {
        Assignor.Input task = scenario.next();

        SortedMap<String, SortedSet<PartitionId>> assigned =
            (seed % 2 == 0 ? uniform : range).assign(task);

        checkWhole(task, assigned);
        scenario.remember(assigned);
      }
    }
  }

  @Test
  void aNegativePartitionOfAPreviousTargetIsDropped() {
    Assignor.Input task = new Story(1, 50).next();
    task.readers()
        .replaceAll(
            (_, reader) -> {
              SortedSet<PartitionId> before = new TreeSet<>();
              reader.topics().forEach(topic -> before.add(new PartitionId(topic, -1)));
              return new Assignor.Subscriber(null, reader.topics(), before);
            });

    checkWhole(task, uniform.assign(task));
    checkWhole(task, range.assign(task));
  }

  @Test
  void uniformLeavesNobodyWithTwoMoreThanAnotherThatCouldTakeOne() {
    for (int seed = 0; seed < GROUPS; seed++) {
      Story scenario = new Story(seed, 50);
      for (int step = 0; step < STEPS; step++) {
        Assignor.Input task = scenario.next();

        SortedMap<String, SortedSet<PartitionId>> assigned = uniform.assign(task);

        assigned.forEach(
            (id, partitions) ->
                partitions.forEach(
                    partition ->
                        task.readers()
                            .forEach(
                                (other, reader) -> {
                                  if (reader.reads(partition)) {
                                    assertThat(partitions.size() - assigned.get(other).size())
                                        .isLessThan(2);
                                  }
                                })));
        scenario.remember(assigned);
      }
    }
  }

  @Test
  void uniformMovesNoMoreThanItMustWhereAllReadTheSame() {
    for (int seed = 0; seed < GROUPS; seed++) {
      Story scenario = new Story(seed, 0);
      for (int step = 0; step < STEPS; step++) {
        Assignor.Input task = scenario.next();

        SortedMap<String, SortedSet<PartitionId>> assigned = uniform.assign(task);

        assertThat(kept(task, assigned)).isEqualTo(keepable(task));
        scenario.remember(assigned);
      }
    }
  }

  @Test
  void askedAgainNobodyMovesAnything() {
    for (int seed = 0; seed < GROUPS; seed++) {
      for (Assignor assignor : Assignor.ALL) {
        Story scenario = new Story(seed, 50);
        for (int step = 0; step < STEPS; step++) {
          SortedMap<String, SortedSet<PartitionId>> assigned = assignor.assign(scenario.next());
          scenario.remember(assigned);

          assertThat(assignor.assign(scenario.same())).isEqualTo(assigned);
        }
      }
    }
  }

  @Test
  void rangeGivesRangesAndTheSameOnesWhereTopicsAreReadAlike() {
    for (int seed = 0; seed < GROUPS; seed++) {
      Story scenario = new Story(seed, 0);
      for (int step = 0; step < STEPS; step++) {
        Assignor.Input task = scenario.next();

        SortedMap<String, SortedSet<PartitionId>> assigned = range.assign(task);

        Map<String, SortedSet<Integer>> alike = new TreeMap<>();
        assigned.forEach(
            (id, partitions) ->
                task.partitions()
                    .forEach(
                        (topic, count) -> {
                          SortedSet<Integer> indexes = indexes(partitions, topic);
                          if (!indexes.isEmpty()) {
                            int width = indexes.last() - indexes.first() + 1;
                            assertThat(width).isEqualTo(indexes.size());
                          }
                          SortedSet<Integer> before = alike.putIfAbsent(id + " " + count, indexes);
                          assertThat(before == null || before.equals(indexes)).isTrue();
                        }));
        scenario.remember(assigned);
      }
    }
  }

  private static SortedSet<Integer> indexes(SortedSet<PartitionId> partitions, Uuid topic) {
    SortedSet<Integer> indexes = new TreeSet<>();
    for (PartitionId partition : partitions) {
      if (partition.topicId().equals(topic)) {
        indexes.add(partition.index());
      }
    }
    return indexes;
  }

  private static void checkWhole(
      Assignor.Input task, SortedMap<String, SortedSet<PartitionId>> assigned) {
    assertThat(assigned.keySet()).isEqualTo(task.readers().keySet());
    SortedSet<PartitionId> seen = new TreeSet<>();
    assigned.forEach(
        (id, partitions) ->
            partitions.forEach(
                partition -> {
                  assertThat(task.readers().get(id).reads(partition)).isTrue();
                  assertThat(seen.add(partition)).as("%s has one reader", partition).isTrue();
                }));
    SortedSet<PartitionId> all = new TreeSet<>();
    task.partitions()
        .forEach(
            (topic, count) -> {
              for (int i = 0; i < count; i++) {
                all.add(new PartitionId(topic, i));
              }
            });
    assertThat(seen).isEqualTo(all);
  }

  private static int kept(Assignor.Input task, SortedMap<String, SortedSet<PartitionId>> assigned) {
    int kept = 0;
    for (Map.Entry<String, Assignor.Subscriber> reader : task.readers().entrySet()) {
      SortedSet<PartitionId> both = new TreeSet<>(reader.getValue().before());
      both.retainAll(assigned.get(reader.getKey()));
      kept += both.size();
    }
    return kept;
  }

  /// How many partitions can stay where they are at most: of P partitions and M members, P mod M
  /// members have one more than the others.
  private static int keepable(Assignor.Input task) {
    int members = task.readers().size();
    int partitions = task.partitions().values().stream().mapToInt(count -> count).sum();
    int larger = members == 0 ? 0 : partitions % members;
    int share = members == 0 ? 0 : partitions / members;
    int keepable = 0;
    for (Assignor.Subscriber reader : task.readers().values()) {
      long had =
          reader.before().stream()
              .filter(each -> each.index() < task.partitions().getOrDefault(each.topicId(), 0))
              .count();
      if (had > share && larger > 0) {
        larger--;
        keepable += share + 1;
      } else {
        keepable += (int) Math.min(had, share);
      }
    }
    return keepable;
  }

  /// A group and topics that change step by step.
  private static final class Story {
    private final SimRandomness random;
    private final int pickyPercent;
    private final SortedMap<Uuid, Integer> topics = new TreeMap<>();
    private final SortedMap<String, Assignor.Subscriber> readers = new TreeMap<>();
    private int born;

    /// @param pickyPercent how likely a member leaves topics out
    Story(long seed, int pickyPercent) {
      random = new SimRandomness(seed);
      this.pickyPercent = pickyPercent;
      int count = 1 + random.nextInt(TOPICS);
      for (int i = 0; i < count; i++) {
        topics.put(new Uuid(random.nextLong(), i), 1 + random.nextInt(9));
      }
    }

    Assignor.Input next() {
      int dice = random.nextInt(10);
      if (readers.isEmpty() || dice < 5) {
        String id = "m" + random.nextInt(1_000) + "-" + born++;
        readers.put(id, new Assignor.Subscriber(null, chosen(), new TreeSet<>()));
      } else if (dice < 8 && readers.size() > 1) {
        readers.remove(somebody());
      } else if (dice < 9) {
        Uuid grows = topics.keySet().stream().skip(random.nextInt(topics.size())).findFirst().get();
        topics.merge(grows, 1 + random.nextInt(3), Integer::sum);
      } else {
        String id = somebody();
        readers.put(id, new Assignor.Subscriber(null, chosen(), readers.get(id).before()));
      }
      return same();
    }

    private String somebody() {
      return readers.keySet().stream().skip(random.nextInt(readers.size())).findFirst().get();
    }

    private SortedSet<Uuid> chosen() {
      SortedSet<Uuid> chosen = new TreeSet<>();
      topics.keySet().stream().filter(id -> !random.chance(pickyPercent)).forEach(chosen::add);
      return chosen;
    }

    Assignor.Input same() {
      SortedMap<Uuid, Integer> read = new TreeMap<>(topics);
      read.keySet()
          .removeIf(
              id -> readers.values().stream().noneMatch(reader -> reader.topics().contains(id)));
      return new Assignor.Input(new TreeMap<>(readers), read);
    }

    void remember(SortedMap<String, SortedSet<PartitionId>> assigned) {
      readers.replaceAll(
          (id, reader) ->
              new Assignor.Subscriber(reader.instanceId(), reader.topics(), assigned.get(id)));
    }
  }
}
