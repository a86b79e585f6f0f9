package barnabas.chaos.scenario;

import barnabas.chaos.fault.FileCorrupter;
import barnabas.chaos.process.ScenarioContext;
import barnabas.client.TopicPartition;
import barnabas.sim.check.ClusterSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// A round of [DamageScenario] that flips bits in the journal.
///
/// After a kill, the journal has the only copy of the batches that are not sorted yet. Those may be
/// reported and rejected or, at the end of their log, reported and dropped. A flip anywhere else
/// must make no difference.
record JournalDamageRound(DamageScenario scenario) {
  void play(FileCorrupter rot, ClusterSnapshot before) throws IOException, InterruptedException {
    List<Path> files =
        rot.files(FileCorrupter::isJournalFile).stream()
            .filter(file -> JournalFrames.usedBytes(file) > 0)
            .toList();
    Path file = files.get(rot.random().nextInt(files.size()));
    scenario.context().witness().logFault(rot.flip(file, 0, JournalFrames.usedBytes(file)));
    scenario.context().figures().count("journals damaged");
    Path intact = scenario.backup().resolve(scenario.data().relativize(file));
    var frames = JournalFrames.read(intact, Files.mismatch(intact, file));
    scenario.killer().serve();
    Map<String, String> ids = scenario.finalState().topicIds();
    List<JournalLoss> losses =
        JournalLoss.verified(
            scenario.killer().broker().node().output(), scenario.backup(), frames, ids);
    if (losses.isEmpty()) {
      scenario.requireAsBefore(before);
      return;
    }
    scenario.context().figures().count("journals damaged at the only copy of a batch");
    if (losses.stream()
        .noneMatch(loss -> loss.isInTopic(ids.get(scenario.workloads().ledger().name())))) {
      scenario.workloads().ledger().audit();
    }
    if (losses.stream().noneMatch(loss -> loss.isInTopic(ids.get("__consumer_offsets")))) {
      requireCommittedOffsets(before);
    }
    for (ScenarioContext.Topic topic : scenario.context().topics()) {
      ClusterSnapshot.Topic was = Objects.requireNonNull(before.topics().get(topic.name()));
      for (var partition : was.partitions().entrySet()) {
        String log = was.id() + "." + partition.getKey();
        List<JournalLoss> own = losses.stream().filter(loss -> loss.log().equals(log)).toList();
        requireOnlyLost(
            own, new TopicPartition(topic.name(), partition.getKey()), partition.getValue());
      }
    }
  }

  private void requireOnlyLost(
      List<JournalLoss> losses, TopicPartition place, ClusterSnapshot.Content was)
      throws InterruptedException {
    long keptEnd = was.end();
    for (JournalLoss loss : losses) {
      if (loss.isEnd()) {
        keptEnd = loss.from();
      } else {
        scenario.context().witness().rot(place, loss.from(), loss.to());
      }
    }
    LongPredicate lost =
        offset -> losses.stream().anyMatch(loss -> offset >= loss.from() && offset < loss.to());
    long end =
        scenario.scan(place, lost, new ClusterSnapshot.Content(was.start(), keptEnd, was.values()));
    if (!losses.isEmpty()) {
      scenario.append(place, end);
    }
  }

  private void requireCommittedOffsets(ClusterSnapshot before) throws InterruptedException {
    var was = new ClusterSnapshot(new TreeMap<>(), before.groups());
    var is =
        new ClusterSnapshot(
            new TreeMap<>(), scenario.finalState().committed(scenario.workloads().groups()));
    scenario.context().witness().restarted("damaged", was, is);
  }
}
