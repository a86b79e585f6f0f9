package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.AdoptTopic;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.TierConfigs;
import barnabas.quorum.Identity;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.OwnerTokens;
import barnabas.replica.remote.PartitionTakeOver.Loss;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.remote.RemoteSweep;
import barnabas.replica.schema.OwnerDetails;
import barnabas.sim.ports.SimMedium.Image;
import barnabas.sim.ports.SimObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One seed of what operators do to a cluster with a tiered topic, and to its store.
///
/// After each step, production must serve every record that it served before, unless a command has
/// named that loss. Any other cluster with the same id must notice that it is not the owner, and
/// change nothing.
public final class OperatorRun {
  private static final int STEPS = 12;
  private static final long SETTLE_MS = 4_000;

  private final Sites sites;
  private final Random random;
  private final int count;
  private final int replicas;
  private final boolean compacted;
  private final boolean deletesSoon;
  private final List<String> history = new ArrayList<>();
  private final SortedMap<String, Long> coverage = new TreeMap<>();
  private final ExpectedRecords expected;
  private Site production;

  private List<Image> oldDisks = List.of();
  private SortedMap<String, byte[]> oldStore = new TreeMap<>();
  private int rebuilds;

  /// The actions of an operator.
  enum Step {
    TRIM,
    SWITCH_TIERING,
    RESTART,
    REPLACE_DISK,
    MOVE,
    RECOVER,
    SNAPSHOT_DISKS,
    RESTORE_DISKS,
    SNAPSHOT_STORE,
    RESTORE_STORE,
    LOSE_OBJECT,
    CLONE_BESIDE,
    CLONE_FIRST,
    RECOVER_CLONE,
    REHEARSE,
    REUSE_ID,
    REBUILD
  }

  private OperatorRun(long seed) {
    var shape = new Random(new SplittableRandom(~seed).nextLong());
    count = shape.nextBoolean() ? 1 : 3;
    replicas = count == 1 ? 1 : 2 + shape.nextInt(2);
    compacted = shape.nextInt(4) == 0;
    expected = new ExpectedRecords(compacted);
    deletesSoon = shape.nextInt(3) > 0;
    Map<String, String> settings = new TreeMap<>(TieredTopic.SETTINGS);
    settings.put("remote.log.state.interval.ms", shape.nextBoolean() ? "0" : "2000");
    settings.put("log.retention.check.interval.ms", "500");
    settings.compute(
        "log.segment.delete.delay.ms", (_, _) -> deletesSoon ? "" + shape.nextInt(2_000) : null);
    sites = new Sites(seed, settings);
    random = sites.random;
    production = sites.add("production", count).start();
    production.create(replicas, configs());
  }

  /// @param steps the names of the steps to draw from, with spaces between them; empty for all
  /// @return how often each step and each kind of take-over has happened
  public static SortedMap<String, Long> play(long seed, String steps) {
    var run = new OperatorRun(seed);
    List<Step> allowed =
        steps.isEmpty()
            ? List.of(Step.values())
            : Stream.of(steps.split(" ")).map(Step::valueOf).toList();
    try {
      for (int i = 0; i < STEPS; i++) {
        run.work();
        run.take(allowed.get(run.random.nextInt(allowed.size())));
        run.check();
      }
    } catch (AssertionError | RuntimeException | IOException failure) {
      throw new AssertionError(
          "seed %d, %d nodes, after %s: %s".formatted(seed, run.count, run.history, failure),
          failure);
    }
    return run.coverage;
  }

  private Map<String, String> configs() {
    return new TreeMap<>(
        Map.of(
            "remote.storage.enable", "true",
            "remote.log.delete.on.disable", "true",
            "min.insync.replicas", "" + Math.max(1, replicas - 1),
            "cleanup.policy", compacted ? "compact,delete" : "delete",
            "retention.ms", "-1",
            "segment.ms", "1000",
            "local.retention.ms", List.of("-2", "500", "10000").get(random.nextInt(3))));
  }

  /// Production writes while the store fails some requests, and carries out others late.
  private void work() {
    production.nodes.store.faults(
        random.nextInt(3) == 0
            ? new SimObjectStore.Faults(10, 10, 3_000, 0, 200)
            : SimObjectStore.Faults.NONE);
    expected.add(write(production));
    production.nodes.store.faults(SimObjectStore.Faults.NONE);
    production.runFor(SETTLE_MS);
  }

  private SortedMap<Long, Site.Record> write(Site site) {
    SortedMap<Long, Site.Record> written = new TreeMap<>();
    for (int batches = 1 + random.nextInt(4); batches > 0; batches--) {
      written.putAll(site.write(1 + random.nextInt(5)));
      site.runFor(random.nextInt(2_000));
    }
    return written;
  }

  private void take(Step step) throws IOException {
    note(step.name());
    switch (step) {
      case TRIM -> trim();
      case SWITCH_TIERING -> switchTiering();
      case RESTART -> restart();
      case REPLACE_DISK -> replaceDisk();
      case MOVE -> move();
      case RECOVER -> recover();
      case SNAPSHOT_DISKS -> oldDisks = snapshot();
      case RESTORE_DISKS -> restoreDisks();
      case SNAPSHOT_STORE -> oldStore = new TreeMap<>(sites.store.objects());
      case RESTORE_STORE -> restoreStore();
      case LOSE_OBJECT -> loseObject();
      case CLONE_BESIDE -> cloneBeside(false);
      case RECOVER_CLONE -> cloneBeside(count > 1);
      case CLONE_FIRST -> cloneFirst();
      case REHEARSE -> rehearse();
      case REUSE_ID -> reuseId();
      case REBUILD -> rebuild();
    }
  }

  private void check() {
    production.awaitOwner();
    production.runFor(SETTLE_MS);
    expected.assertServedBy(production);
    if (count > 1) {
      // Each replica must be as good as the leader.
      production.awaitInSync();
      production.nodes.stop(production.state().leader());
      expected.assertServedBy(production);
      production.start();
    }
    production.awaitInSync();
    expected.follow(production);
  }

  private void trim() {
    long offset = random.nextLong(production.endOffset() + 1);
    production.trim(offset);
    expected.lose(0, offset);
  }

  /// `remote.log.delete.on.disable` names the loss of the records that no replica has. Replicas may
  /// delete some until they have the new config.
  private void switchTiering() {
    // Tiering does not end while no replica may leave the ISR, so later steps meet that state.
    boolean ends = replicas == 1 || random.nextInt(3) > 0;
    production.configure("min.insync.replicas", "" + (ends ? Math.max(1, replicas - 1) : replicas));
    if (!production.isTiered()) {
      production.configure(TierConfigs.ENABLE, "true");
    } else if (production.configure(TierConfigs.ENABLE, "false")) {
      expected.lose(0, production.leastLocalOffset());
      if (ends && random.nextBoolean()) {
        production.await("the objects are dropped", () -> !production.pointer().hasRecords());
      }
    }
  }

  private void restart() {
    production.stop();
    production.start();
  }

  private void replaceDisk() {
    if (count > 1) {
      int id = 1 + random.nextInt(count);
      production.awaitInSync();
      production.nodes.kill(id);
      production.quorum.disk(id).become(Image.EMPTY);
      production.start().awaitInSync();
      production.quorum.awaitVoters(id, 1, 2, 3);
    }
  }

  private void move() {
    List<Integer> target = new ArrayList<>(IntStream.of(production.ids()).boxed().toList());
    Collections.shuffle(target, random);
    production.nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted("t", 0, target.subList(0, replicas))),
            false,
            "an operator"));
    production.awaitInSync();
  }

  private void recover() {
    if (count > 1) {
      production.stop();
      production.recover();
    }
  }

  /// Of the running cluster, or of the stopped one.
  private List<Image> snapshot() {
    if (random.nextBoolean()) {
      return production.disks();
    }
    production.stop();
    List<Image> disks = production.disks();
    production.start().awaitOwner();
    return disks;
  }

  /// The operator gives up what was not uploaded. Producers may write before the take-over.
  private void restoreDisks() throws IOException {
    if (oldDisks.isEmpty()) {
      return;
    }
    keepOnlyUploaded();
    production.stop();
    production.with(oldDisks).start();
    awaitRefusal(production);
    boolean hasLeader = !production.pointer().awaitsAdoption(production.state().leaderEpoch());
    SortedMap<Long, Site.Record> own =
        hasLeader && random.nextBoolean() ? write(production) : new TreeMap<>();
    List<Loss> losses = takeOver(random.nextBoolean());
    losses.stream()
        .filter(loss -> loss.kind() != Loss.Kind.GIVEN_UP)
        .forEach(loss -> own.subMap(loss.from(), loss.to()).clear());
    losses.stream()
        .filter(loss -> loss.kind() == Loss.Kind.GIVEN_UP || loss.kind() == Loss.Kind.MISSING)
        .forEach(loss -> expected.lose(loss.from(), loss.to()));
    expected.add(own);
  }

  private void keepOnlyUploaded() {
    expected.lose(
        production.isTiered() ? production.pointer().manifest().endOffset() : 0, Long.MAX_VALUE);
  }

  private void restoreStore() throws IOException {
    if (oldStore.isEmpty()) {
      return;
    }
    boolean stops = random.nextBoolean();
    if (stops) {
      production.stop();
    }
    sites.store.objects().clear();
    sites.store.objects().putAll(oldStore);
    production.start().runFor(SETTLE_MS);
    awaitRefusal(production);
    expected.add(write(production));
    production.runFor(SETTLE_MS);
    takeOver(random.nextBoolean()).forEach(loss -> expected.lose(loss.from(), loss.to()));
    // Those disks may name objects that are gone, which no later command can name as lost.
    oldDisks = List.of();
  }

  private void loseObject() throws IOException {
    List<String> names =
        sites.store.objects().keySet().stream().filter(name -> name.endsWith(".data")).toList();
    if (!names.isEmpty()) {
      sites.store.objects().remove(names.get(random.nextInt(names.size())));
      takeOver(random.nextBoolean()).forEach(loss -> expected.lose(loss.from(), loss.to()));
    }
  }

  private List<Loss> takeOver(boolean keepsOwn) throws IOException {
    List<Loss> losses = production.takeOver(keepsOwn);
    losses.forEach(loss -> note("lost " + loss.kind()));
    history.add(losses.toString());
    return losses;
  }

  private void awaitRefusal(Site site) {
    assertThat(site.awaitVerdict()).as("an outdated cluster takes itself for the owner").isFalse();
  }

  /// A clone of the running cluster's disks, of its stopped ones, or of old ones.
  private void cloneBeside(boolean recovers) {
    List<Image> disks = oldDisks.isEmpty() || random.nextBoolean() ? snapshot() : oldDisks;
    Site clone = sites.add(production.nodes.image().clusterId(), count).with(disks);
    if (recovers) {
      clone.recover();
    } else {
      clone.start();
    }
    misuse(clone);
    awaitRefusal(clone);
    assertThat(clone.warnings()).contains("not the owner", "cluster take-over");
    if (random.nextBoolean()) {
      // The clone must not take the store when production is down.
      production.stop();
      clone.runFor(3 * SETTLE_MS);
      production.start();
    }
    assertThat(clone.changes).as("changes by a clone").isEmpty();
    sites.remove(clone);
  }

  /// Nothing tells a clone that starts first, at the same addresses, from the original. Until its
  /// sweeps are due, the original can take the store back without any loss.
  private void cloneFirst() throws IOException {
    String id = production.nodes.image().clusterId();
    production.stop();
    Site clone = sites.add(id, count).with(production.disks()).start();
    clone.awaitOwner();
    misuse(clone);
    clone.runFor(deletesSoon ? 0 : 70_000);
    sites.remove(clone);
    production.start();
    awaitRefusal(production);
    List<Loss> losses = new ArrayList<>(takeOver(!deletesSoon || random.nextBoolean()));
    losses.removeIf(loss -> loss.kind() == Loss.Kind.GIVEN_UP);
    assertThat(deletesSoon || losses.isEmpty()).as("no loss before the sweeps are due").isTrue();
    losses.forEach(loss -> expected.lose(loss.from(), loss.to()));
  }

  private void rehearse() {
    String id = production.nodes.image().clusterId() + "-rehearsal";
    Site copy = sites.add(id, count).with(snapshot());
    for (int node : copy.ids()) {
      copy.quorum.command(node, folder -> Identity.detachForRehearsal(folder) != null);
    }
    copy.recover();
    if (copy.isTiered() && !compacted) {
      expected.assertServedBy(copy);
    }
    endCopy(copy, id + "/");
  }

  private void reuseId() {
    Site other = sites.add(production.nodes.image().clusterId(), 1).start();
    other.create(1, configs());
    write(other);
    misuse(other);
    sites.remove(other);
  }

  /// As a rehearsal, or with a take-over. In that case the old cluster starts once more.
  private void rebuild() throws IOException {
    if (!production.isTiered() || !production.pointer().hasRecords()) {
      return;
    }
    ClusterImage old = production.nodes.image();
    PartitionId id = production.id();
    boolean replaces = random.nextBoolean();
    if (replaces) {
      keepOnlyUploaded();
      production.stop();
    }
    List<String> predecessors = Predecessors.ofCopy(old.clusterId(), old);
    RemoteLog newest =
        NewestManifest.find(
            sites.store, new RemotePrefix(old.clusterId(), id), Predecessors.of(old));
    String clusterId = "rebuilt-" + ++rebuilds;
    Site rebuilt = sites.add(clusterId, count).start();
    var remote =
        new AdoptTopic.Remote(newest.name().number(), old.remoteLogs().pointer(id).startOffset());
    rebuilt.nodes.submit(
        new AdoptTopic(
            predecessors,
            id.topicId(),
            Site.wanted(replicas, configs()),
            old.partition(id).leaderEpoch(),
            0,
            List.of(remote)));
    rebuilt.awaitInSync();
    if (!replaces) {
      endCopy(rebuilt, clusterId + "/");
      return;
    }
    OwnerTokens.of(Ownership.Store.TIERS, old.clusterId(), old.remoteLogs().tiers().origin())
        .supersede(sites.store, OwnerDetails.DEFAULT);
    rebuilt.nodes.configure(ConfigResource.ALL_BROKERS, Predecessors.OWNER_KEY, clusterId);
    new RemoteSweep(sites.store).handOver(new RemotePrefix(clusterId, id), predecessors);
    Site former = production;
    production = rebuilt;
    oldDisks = List.of();
    oldStore = new TreeMap<>();
    former.start();
    misuse(former);
    awaitRefusal(former);
    sites.remove(former);
  }

  /// Misuses a copy with an id of its own, and deletes its folder as the manual says.
  private void endCopy(Site copy, String folder) {
    misuse(copy);
    assertThat(copy.changes).as("changes by a rehearsal").allMatch(name -> name.startsWith(folder));
    sites.remove(copy);
    sites.store.objects().keySet().removeIf(name -> name.startsWith(folder));
  }

  /// Changes a cluster as someone does who takes it for a harmless copy.
  private void misuse(Site copy) {
    boolean hasLeader = !copy.pointer().awaitsAdoption(copy.state().leaderEpoch());
    if (hasLeader && random.nextBoolean()) {
      write(copy);
    }
    switch (random.nextInt(5)) {
      case 0 -> copy.deleteTopic();
      case 1 -> copy.configure(TierConfigs.ENABLE, "false");
      case 2 -> {
        copy.configure("local.retention.ms", "-2");
        copy.configure("retention.ms", "1");
      }
      case 3 -> {
        if (hasLeader) {
          copy.trim(copy.endOffset());
        }
      }
      default -> {}
    }
    copy.runFor(3 * SETTLE_MS);
  }

  private void note(String event) {
    history.add(event);
    coverage.merge(event, 1L, Long::sum);
  }
}
