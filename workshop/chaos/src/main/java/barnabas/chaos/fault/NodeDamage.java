package barnabas.chaos.fault;

import barnabas.chaos.process.Machines;
import barnabas.chaos.process.Machines.Machine;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.ScenarioContext;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/// Damages files of one node, while that node or the whole cluster is down. The damaged node starts
/// first. Owned by the running test scenario.
///
/// @param victim the same throughout a scenario, since damage may stay unnoticed for a while
record NodeDamage(
    ScenarioContext context,
    Cluster cluster,
    Machines machines,
    Machine victim,
    SplittableRandom random)
    implements WeightedFault.Injection {
  private static final int FILES_MAX = 3;
  private static final int START_GAP_MS_MAX = 8_000;
  private static final String DAMAGED = "damaged files: ";
  private static final String METADATA = "metadata";

  /// Damage that no client reads must be repaired before the replicas are compared.
  private static final List<String> SCRUBBING =
      List.of("log.scrub.interval.ms=1000", "log.scrub.max.bytes.per.second=33554432");

  @Override
  public void strike() throws IOException, InterruptedException {
    cluster.awaitServing();
    List<Machine> down = new ArrayList<>(List.of(victim));
    if (random.nextBoolean()) {
      cluster.victims().stream().filter(other -> other.id() != victim.id()).forEach(down::add);
    }
    var _ = random.nextInt(3) == 0 ? cluster.stop(down) : cluster.kill(down);
    String kind = damageFilesOfOneKind();
    victim.process().node().amend(SCRUBBING);
    for (Machine machine : down) {
      cluster.launch(List.of(machine));
      Pause.ms(random.nextInt(START_GAP_MS_MAX));
    }
    if (victim.process().awaitServing(Cluster.START_TIMEOUT_MS) < 0 && mayPreventStart(kind)) {
      followRefusal(kind);
    }
    cluster.awaitServing();
  }

  /// Takes a kind of file that the run has damaged least often.
  private String damageFilesOfOneKind() throws IOException {
    var corrupter = new FileCorrupter(victim.ground().data(), random);
    List<Path> files = corrupter.files(_ -> true);
    List<String> kinds = new ArrayList<>(files.stream().map(NodeDamage::kind).distinct().toList());
    Collections.shuffle(kinds, random);
    String kind =
        Collections.min(
            kinds, Comparator.comparing(each -> context.figures().counted(DAMAGED + each)));
    context.figures().count(DAMAGED + kind);
    files.removeIf(file -> !kind(file).equals(kind));
    Collections.shuffle(files, random);
    for (Path file : files.subList(0, Math.min(FILES_MAX, files.size()))) {
      context.witness().logFault(victim + ": " + corrupter.damage(file, true));
    }
    return kind;
  }

  private static String kind(Path file) {
    String name = String.valueOf(file.getFileName());
    if (FileCorrupter.isJournalFile(file)) {
      return "journal/N";
    }
    return (file.endsWith(Path.of(METADATA, name)) ? METADATA + "/" : "")
        + name.replaceAll("\\d+", "N");
  }

  private static boolean mayPreventStart(String kind) {
    return kind.startsWith(METADATA) || kind.startsWith("barnabas.") || kind.equals("journal.ring");
  }

  /// Does what the manual says: deletes damaged metadata, and otherwise replaces the disk. A node
  /// that has ended without a refusal stays down, which fails the scenario.
  private void followRefusal(String kind) throws IOException, InterruptedException {
    String refusal = victim.process().refusal();
    if (refusal != null) {
      context.witness().logFault(victim + ": " + refusal);
      context.figures().count("starts refused for damage: " + kind);
      Path directory = machines.directories(victim.id()).getFirst();
      Program.output(
          "rm", "-rf", "" + (kind.startsWith(METADATA) ? directory.resolve(METADATA) : directory));
      cluster.launch(List.of(victim));
    }
  }
}
