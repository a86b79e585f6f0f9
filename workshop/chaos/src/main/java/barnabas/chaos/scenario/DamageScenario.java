package barnabas.chaos.scenario;

import barnabas.chaos.client.DamageScan;
import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.client.Workloads;
import barnabas.chaos.fault.FileCorrupter;
import barnabas.chaos.fault.SingleBroker;
import barnabas.chaos.fault.WeightedFault;
import barnabas.chaos.process.ScenarioContext;
import barnabas.client.TopicPartition;
import barnabas.harness.Program;
import barnabas.sim.check.ClusterSnapshot;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Tests recovery from corrupt files. After some kills, each round corrupts files in a fresh copy
/// of the stopped broker's data. Files that can be rebuilt must make no difference. Corrupt records
/// must be rejected and never served, their neighbours must stay readable, and no offset may be
/// reused. Corrupt metadata must stop the start with a one-line message. Owned by the test's main
/// thread.
public record DamageScenario(
    ScenarioContext context,
    Workloads workloads,
    SingleBroker killer,
    List<WeightedFault> calamities,
    FinalStateReader finalState,
    Path data,
    Path backup,
    SplittableRandom random)
    implements Scenario {

  @Override
  public void play(long seconds, int restMs) throws IOException, InterruptedException {
    workloads.start();
    killer.play(calamities, System.nanoTime() + seconds * 500_000_000, restMs);
    workloads.drain();
    if (context.witness().violation() != null) {
      return;
    }
    ClusterSnapshot before = finalState.take(workloads.groups());
    context.witness().ended(before);
    workloads.ledger().audit();
    boolean clean = random.nextBoolean();
    if (clean) {
      killer.stop();
    } else {
      killer.kill();
    }
    Program.output("cp", "-a", "" + data, "" + backup);
    long end = System.nanoTime() + seconds * 500_000_000;
    while (System.nanoTime() < end && context.witness().violation() == null) {
      round(before, clean);
      killer.kill();
      restore();
    }
    Program.output("rm", "-rf", "" + backup);
  }

  @Override
  public void abandon() {
    workloads.abandon();
  }

  private void restore() throws IOException, InterruptedException {
    Program.output("rm", "-rf", "" + data);
    Program.output("cp", "-a", "" + backup, "" + data);
  }

  private void round(ClusterSnapshot before, boolean clean)
      throws IOException, InterruptedException {
    FileCorrupter rot = new FileCorrupter(data, random);
    int draw = random.nextInt(10);
    if (draw < 4) {
      rebuildable(rot, before);
    } else if (draw < 8) {
      records(rot, before, clean);
    } else if (clean) {
      metadata(rot, before);
    } else {
      new JournalDamageRound(this).play(rot, before);
    }
  }

  private void rebuildable(FileCorrupter rot, ClusterSnapshot before)
      throws IOException, InterruptedException {
    List<String> done = rot.damageRebuildable(1 + random.nextInt(5));
    done.forEach(context.witness()::logFault);
    context.figures().count("rebuildable files damaged", done.size());
    killer.serve();
    requireAsBefore(before);
  }

  void requireAsBefore(ClusterSnapshot before) throws InterruptedException {
    context.witness().restarted("damaged", before, finalState.take(workloads.groups()));
    workloads.ledger().audit();
  }

  /// What is read must be as before; else it is refused.
  private void metadata(FileCorrupter rot, ClusterSnapshot before)
      throws IOException, InterruptedException {
    List<Path> files =
        rot.files(
            file ->
                data.relativize(file).startsWith("metadata")
                    || FileCorrupter.isJournalHeader(file));
    Path file = files.get(random.nextInt(files.size()));
    context
        .witness()
        .logFault(
            FileCorrupter.isJournalHeader(file)
                ? rot.flipBothHeads(file)
                : rot.damage(file, false));
    boolean serves = killer.serveOrRefuse();
    context
        .figures()
        .count(
            "starts with corrupt metadata, "
                + (serves ? "as before" : "refused with a one-line message"));
    if (serves) {
      requireAsBefore(before);
    }
  }

  private void records(FileCorrupter rot, ClusterSnapshot before, boolean clean)
      throws IOException, InterruptedException {
    List<Path> segments = rot.files(file -> segment(file, before) != null);
    Path file = segments.get(random.nextInt(segments.size()));
    Segment segment = segment(file, before);
    if (segment == null || (!clean && segment.isLast(segments))) {
      return;
    }
    context.witness().logFault(rot.damage(file, false));
    context.figures().count("segments damaged");
    ClusterSnapshot.Content was = before.partition(segment.place());
    if (was != null) {
      long segmentEnd = segment.end(segments, was.end());
      context.witness().rot(segment.place(), segment.base(), segmentEnd);
      killer.serve();
      LongPredicate damaged = offset -> offset >= segment.base() && offset < segmentEnd;
      append(segment.place(), scan(segment.place(), damaged, was));
    }
  }

  /// A segment of one of the scenario's partitions.
  private record Segment(Path file, TopicPartition place, long base) {
    /// Where the next segment begins.
    long end(List<Path> all, long partitionEnd) {
      return all.stream()
          .filter(other -> folder(other).equals(folder(file)))
          .mapToLong(FileCorrupter::segmentBase)
          .filter(other -> other > base)
          .min()
          .orElse(partitionEnd);
    }

    boolean isLast(List<Path> all) {
      return end(all, Long.MAX_VALUE) == Long.MAX_VALUE;
    }
  }

  private static Path folder(Path file) {
    return Objects.requireNonNull(file.getParent());
  }

  private static @Nullable Segment segment(Path file, ClusterSnapshot inventory) {
    if (FileCorrupter.segmentBase(file) < 0) {
      return null;
    }
    String folder = String.valueOf(folder(file).getFileName());
    int dot = folder.indexOf('.');
    return inventory.topics().entrySet().stream()
        .filter(topic -> dot > 0 && topic.getValue().id().equals(folder.substring(0, dot)))
        .map(
            topic ->
                new Segment(
                    file,
                    new TopicPartition(topic.getKey(), Integer.parseInt(folder.substring(dot + 1))),
                    FileCorrupter.segmentBase(file)))
        .findFirst()
        .orElse(null);
  }

  /// Requires each record to be as before, or damaged and rejected. Returns the end offset.
  long scan(TopicPartition place, LongPredicate damaged, ClusterSnapshot.Content was)
      throws InterruptedException {
    long end = finalState.ends(List.of(place.topic())).getOrDefault(place, -1L);
    if (end < was.end()) {
      throw new Violation(
          "no offset is reused", place + " ends at " + end + ", and ended at " + was.end());
    }
    DamageScan snapshot = DamageScan.of(context.bootstrap(), place, was.start(), was.end(), random);
    snapshot
        .values()
        .forEach(
            (offset, id) -> {
              if (!id.equals(was.values().get(offset))) {
                throw new Violation("one value per offset", place + " " + offset + " has changed");
              }
            });
    for (long offset = was.start(); offset < was.end(); offset++) {
      if (!damaged.test(offset) && !snapshot.values().containsKey(offset)) {
        throw new Violation(
            "intact records stay readable", place + " " + offset + " can't be read");
      }
      if (!snapshot.values().containsKey(offset) && !snapshot.refused().contains(offset)) {
        throw new Violation(
            "corruption is reported", place + " " + offset + " is skipped silently");
      }
    }
    context.figures().count("offsets rejected as corrupt", snapshot.refused().size());
    context.witness().logFault(snapshot.refused().size() + " offsets of " + place + " are refused");
    return end;
  }

  void append(TopicPartition place, long end) throws InterruptedException {
    long offset = finalState.append(place);
    if (offset < end) {
      throw new Violation("no offset is reused", place + " assigns offset " + offset + " again");
    }
  }
}
