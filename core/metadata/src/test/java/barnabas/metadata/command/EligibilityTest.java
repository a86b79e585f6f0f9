package barnabas.metadata.command;

import static barnabas.metadata.image.Broker.State.ACTIVE;
import static barnabas.metadata.image.Broker.State.FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.MetadataNode;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.sim.ports.SimRandomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the election rules against a model of each replica's records. Brokers act on stale
/// images, their requests arrive late, and they restart in any order, in some runs with data loss.
/// In half of the runs the partition is reassigned continually.
@Tag("slow")
class EligibilityTest {
  private static final int SEEDS = 150;
  private static final int STEPS = 1_000;

  @Test
  void twoOfFourReplicasCannotKeepTheLeadershipByResigning() {
    PartitionState state = Eligibility.fresh(List.of(1, 2, 3, 4), _ -> true, 4);
    List<Integer> leaders = new ArrayList<>();

    for (int i = 0; i < 3; i++) {
      var replicas = new Eligibility(state, _ -> true, _ -> 4);
      replicas.alterIsr(List.of(state.leader()));
      replicas.resign(state.leader(), Integer::compare);
      state = replicas.result();
      leaders.add(state.leader());
    }

    assertThat(leaders).containsExactly(2, 3, 4);
  }

  @Test
  void whoeverMayLeadWithoutAWarningHasEveryCommittedRecord() {
    int committed = 0;
    int fromElr = 0;
    int removed = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Run run = new Run(seed);
      run.play();
      committed += run.committed.size();
      fromElr += run.electedFromElr;
      removed += run.removals;
    }
    assertThat(committed).isGreaterThan(10 * SEEDS);
    assertThat(fromElr).isGreaterThan(SEEDS);
    assertThat(removed).isGreaterThan(SEEDS);
  }

  /// How far a follower's process had copied when it last fetched.
  private record Fetched(long brokerEpoch, int end) {}

  private static final class Run {
    private final long seed;
    private final SimRandomness random;
    private final CommandRunner rulings;
    private final PartitionId partition;
    private final boolean lossy;
    private final List<ClusterImage> history = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Command<?>> underWay = new ArrayList<>();
    private List<Integer> committed = List.of();
    private int lastRecord;
    private int electedFromElr;
    private int removals;
    private boolean warnedOfLoss;

    Run(long seed) {
      this.seed = seed;
      random = new SimRandomness(seed);
      int count = 2 + random.nextInt(4);
      lossy = random.chance(50);
      rulings = new CommandRunner(seed, new TreeMap<>()).finalized().brokers(count);
      var topic = MetadataNode.topic("t", 1, count, "flush.messages", lossy ? "100" : "1");
      partition = new PartitionId(rulings.create(topic).topicId(), 0);
      history.add(rulings.image);
      IntStream.rangeClosed(1, count).forEach(id -> replicas.add(new Replica(id)));
    }

    void play() {
      for (int step = 0; step < STEPS && !warnedOfLoss; step++) {
        Replica one = replicas.get(random.nextInt(replicas.size()));
        if (random.chance(90)) {
          one.work();
        } else {
          disturb(one);
        }
        check();
      }
      replicas.forEach(each -> each.set(ACTIVE));
      assertThat(lossy || !(state().leaderless() || warnedOfLoss))
          .as("seed %d ends with %s", seed, state())
          .isTrue();
    }

    private void disturb(Replica one) {
      switch (random.nextInt(12)) {
        case 0 -> one.set(FENCED);
        case 1, 2 -> one.restart();
        case 3 -> restartAll();
        case 4, 5 -> changeMinIsr(one);
        case 6 -> decide(new ElectLeaders(false, null));
        case 7 -> one.stepAside();
        case 8, 9 -> move(one);
        default -> one.set(ACTIVE);
      }
    }

    private void move(Replica first) {
      first.set(ACTIVE);
      List<Integer> target = new ArrayList<>(List.of(first.id));
      replicas.stream()
          .filter(each -> each != first && random.chance(40))
          .forEach(each -> target.add(each.id));
      if (seed % 2 == 0) {
        decide(CommandRunner.move("t", random.chance(25) ? null : target));
      }
    }

    private void restartAll() {
      List<Replica> down = new ArrayList<>(replicas);
      while (!down.isEmpty()) {
        int next = random.nextInt(down.size());
        if (random.chance(50)) {
          down.get(next).set(FENCED);
        } else {
          down.remove(next).restart();
        }
      }
    }

    private void changeMinIsr(Replica one) {
      var places =
          List.of(
              ConfigResource.topic("t"), ConfigResource.ALL_BROKERS, ConfigResource.broker(one.id));
      var action = random.chance(50) ? AlterConfigs.ChangeKind.SET : AlterConfigs.ChangeKind.DELETE;
      var operation = new AlterConfigs.Operation(MinIsr.KEY, action, anyMinIsr());
      decide(
          new AlterConfigs(
              List.of(new AlterConfigs.Change(places.get(random.nextInt(3)), List.of(operation))),
              false,
              false));
    }

    private String anyMinIsr() {
      return Integer.toString(1 + random.nextInt(3));
    }

    private void decide(Command<?> command) {
      PartitionState was = state();
      rulings.decide(command);
      if (!rulings.last.isEmpty()) {
        history.add(rulings.image);
      }
      removals += state().replicas().containsAll(was.replicas()) ? 0 : 1;
      electedFromElr += was.elr().contains(state().leader()) ? 1 : 0;
      if (rulings.warnings.stream().anyMatch(line -> line.contains("one was elected"))) {
        assertThat(state().elr()).as("seed %d", seed).isEmpty();
        warnedOfLoss = true;
      }
      check();
    }

    private void check() {
      for (Replica each : replicas) {
        boolean inSync = state().isr().contains(each.id);
        require(!inSync || rulings.image.isActive(each.id), "a fenced broker is in sync");
        if (!warnedOfLoss && (inSync || state().elr().contains(each.id))) {
          require(beginsWith(each.log, committed), "an eligible replica lacks committed records");
        }
      }
    }

    private void require(boolean holds, String otherwise) {
      if (!holds) {
        throw new AssertionError("seed " + seed + ": " + otherwise + ": " + state());
      }
    }

    private static boolean beginsWith(List<Integer> log, List<Integer> prefix) {
      return log.size() >= prefix.size() && log.subList(0, prefix.size()).equals(prefix);
    }

    private PartitionState state() {
      return rulings.image.partition(partition);
    }

    /// A broker that follows the rules of replication by the image that it has.
    private final class Replica {
      private final int id;
      private final Map<Integer, Fetched> followers = new TreeMap<>();
      private final Set<Integer> proposed = new TreeSet<>();
      private List<Integer> log = new ArrayList<>();
      private int seen;

      /// The high watermark, or the start of its epoch if that is later.
      private int needed;

      Replica(int id) {
        this.id = id;
      }

      void work() {
        if (seen < history.size() - 1 && random.chance(80)) {
          see(seen + 1 + random.nextInt(history.size() - 1 - seen));
        }
        if (view().leader() == id) {
          log.add(++lastRecord);
          commit();
          proposeIsr();
        } else if (!view().leaderless() && view().replicas().contains(id)) {
          fetch(replicas.get(view().leader() - 1));
        }
        if (!underWay.isEmpty() && random.chance(40)) {
          decide(underWay.remove(random.nextInt(underWay.size())));
        }
      }

      void set(Broker.State state) {
        decide(new ChangeBrokerState(id, epoch(), state, "a test"));
      }

      void stepAside() {
        underWay.add(
            new ResignFromIsr(
                id,
                epoch(),
                List.of(new ResignFromIsr.Replica(partition, view().leaderEpoch())),
                "a test"));
      }

      void restart() {
        int loss = lossy ? random.nextInt(12) : -1;
        boolean unsynced = loss == 0;
        List<PartitionId> absent = loss == 1 ? List.of(partition) : List.of();
        List<PartitionId> lost = loss == 2 ? List.of(partition) : List.of();
        if (unsynced || !absent.isEmpty() || !lost.isEmpty()) {
          log.subList(random.nextInt(log.size() + 1), log.size()).clear();
        }
        rulings.configs =
            new Configs(
                MetadataNode.CATALOGUE,
                id,
                new TreeMap<>(random.chance(20) ? Map.of(MinIsr.KEY, anyMinIsr()) : Map.of()));
        int leaderEpoch = state().leaderEpoch();
        decide(
            MetadataNode.broker(
                rulings.image, id, lossy ? !unsynced : random.chance(50), absent, lost));
        require(
            state().leader() != id
                || state().replicas().size() == 1
                || state().leaderEpoch() > leaderEpoch,
            "two processes lead in one epoch");
        see(history.size() - 1);
      }

      private void see(int next) {
        PartitionState was = view();
        seen = next;
        if (!view().replicas().contains(id)) {
          log.clear();
        }
        if (view().leaderEpoch() != was.leaderEpoch()) {
          followers.clear();
          needed = log.size();
        }
        if (view().partitionEpoch() != was.partitionEpoch()) {
          proposed.clear();
        }
      }

      private void fetch(Replica leader) {
        if (leader.view().leaderEpoch() == view().leaderEpoch()
            && leader.view().replicas().contains(id)) {
          log = new ArrayList<>(leader.log);
          leader.followers.put(id, new Fetched(epoch(), log.size()));
        }
      }

      private void commit() {
        followers.put(id, new Fetched(epoch(), log.size()));
        if (view().isr().size()
            >= rulings.configs.inSyncReplicasMin(history.get(seen), "t", view())) {
          int end =
              Stream.concat(view().isr().stream(), proposed.stream())
                  .mapToInt(each -> followers.containsKey(each) ? followers.get(each).end() : 0)
                  .min()
                  .orElseThrow();
          needed = Math.max(needed, end);
          List<Integer> now = List.copyOf(log.subList(0, end));
          require(
              beginsWith(now, committed) || beginsWith(committed, now),
              "two histories are committed");
          committed = end > committed.size() ? now : committed;
        }
      }

      private void proposeIsr() {
        List<Integer> isr =
            followers.keySet().stream()
                .filter(
                    each ->
                        each == id || (followers.get(each).end() >= needed && random.chance(90)))
                .toList();
        if (!new TreeSet<>(isr).equals(new TreeSet<>(view().isr()))) {
          proposed.addAll(isr);
          var members =
              isr.stream()
                  .map(each -> new AlterIsr.Member(each, followers.get(each).brokerEpoch()))
                  .toList();
          underWay.add(
              new AlterIsr(
                  id,
                  epoch(),
                  List.of(
                      new AlterIsr.Change(
                          partition, view().leaderEpoch(), view().partitionEpoch(), members))));
        }
      }

      private PartitionState view() {
        return history.get(seen).partition(partition);
      }

      private long epoch() {
        return MetadataNode.epoch(rulings.image, id);
      }
    }
  }
}
