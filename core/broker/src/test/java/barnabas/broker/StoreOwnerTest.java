package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.command.TakeOverStores;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.TierConfigs;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.PartitionTakeOver;
import barnabas.replica.remote.PartitionTakeOver.BatchId;
import barnabas.replica.remote.PartitionTakeOver.Loss;
import barnabas.replica.remote.RemotePrefix;
import barnabas.sim.ports.SimMedium.Image;
import barnabas.sim.ports.SimObjectStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripted cases of the store's ownership, for moments that [OperatorRun] rarely draws.
@Tag("slow")
class StoreOwnerTest {
  private static final long HOUR_MS = 3_600_000;

  private final Map<String, String> settings = new TreeMap<>(TieredTopic.SETTINGS);
  private final Sites sites = new Sites(1, settings);
  private final SortedMap<Long, Site.Record> written = new TreeMap<>();

  @Test
  void aNewReplicaThatLeadsWhenTieringIsSwitchedOffLosesNoRecord() {
    Site site = withNewReplica();
    lead(site, 2);

    site.configure(TierConfigs.ENABLE, "false");

    assertAllReplicasBecomeWhole(site);
  }

  @Test
  void aNewReplicaThatLeadsAfterTieringIsSwitchedOffLosesNoRecord() {
    Site site = withNewReplica();
    lead(site, 1);

    site.configure(TierConfigs.ENABLE, "false");
    site.runFor(100);
    site.nodes.kill(1);
    site.nodes.kill(3);
    site.runFor(3_000);
    site.start();

    assertAllReplicasBecomeWhole(site);
  }

  @Test
  void aNewReplicaThatIsDownWhenTieringIsSwitchedOffCopiesAllRecordsLater() {
    Site site = withNewReplica();
    site.nodes.stop(2);

    site.configure(TierConfigs.ENABLE, "false");
    site.await("the objects are dropped", () -> !site.pointer().hasRecords());
    site.start();

    assertAllReplicasBecomeWhole(site);
  }

  @Test
  void theObjectsStayWhileNoReplicaCanLeaveTheIsr() {
    Site site = withNewReplica();
    site.configure("min.insync.replicas", "3");

    site.configure(TierConfigs.ENABLE, "false");
    site.runFor(10_000);
    lead(site, 2);
    site.runFor(10_000);

    assertThat(site.read()).isEqualTo(written);
    site.configure("min.insync.replicas", "2");
    assertAllReplicasBecomeWhole(site);
  }

  @Test
  void recordsThatLoseTheirLastDiskWhileTieringEndsStayInTheStore() {
    Site site = withNewReplica();
    site.configure("min.insync.replicas", "3");
    site.configure(TierConfigs.ENABLE, "false");
    site.runFor(5_000);

    replaceDisk(site, 1);
    replaceDisk(site, 3);
    site.configure("min.insync.replicas", "2");
    site.runFor(20_000);

    assertThat(site.read()).isEqualTo(written);
    assertThat(site.tierProblem())
        .contains("no replica has offsets 0 to 99", "trim t --partition 0 --to-offset 100");
    site.trim(100);
    site.await("the objects are deleted", () -> data().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retentionDeletesRemoteRecordsWhileTieringEnds(boolean onlyInTheStore) {
    settings.put("log.retention.check.interval.ms", "500");
    Site site = withNewReplica();
    site.configure("min.insync.replicas", "3");
    site.configure(TierConfigs.ENABLE, "false");
    site.runFor(5_000);
    assertThat(site.pointer().trimmedToReplicas()).isTrue();
    if (onlyInTheStore) {
      replaceDisk(site, 1);
      replaceDisk(site, 3);
    }

    site.configure("retention.ms", "1000");

    site.await("the objects are deleted", () -> data().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theObjectsStayThroughATakeOverOrARecoveryWhileTieringEnds(boolean recovers)
      throws IOException {
    Site site = withNewReplica();
    site.configure("min.insync.replicas", "3");
    site.configure(TierConfigs.ENABLE, "false");
    site.runFor(5_000);

    if (recovers) {
      site.stop();
      site.recover();
    } else {
      displace(site);
      assertThat(site.takeOver(false)).isEmpty();
    }
    site.awaitInSync();
    lead(site, 2);
    site.runFor(10_000);

    assertThat(site.read()).isEqualTo(written);
    site.configure("min.insync.replicas", "2");
    assertAllReplicasBecomeWhole(site);
  }

  @Test
  void aTakeOverWithoutALeaderNamesTheRecordsThatDiffer() throws IOException {
    settings.remove("log.segment.delete.delay.ms");
    Site original = uploaded(3, "500");
    Site clone = sites.add("c", 3).with(original.disks());
    original.write(100);
    original.await("the upload", () -> original.pointer().endOffset() == 200);
    original.stop();
    assertThat(clone.start().awaitVerdict()).isFalse();
    clone.takeOver(true);
    clone.write(50);
    clone.await("the upload", () -> clone.pointer().endOffset() == 150);

    original.recover();
    original.await("the refusal", () -> original.claim().isRefused());
    sites.remove(clone);

    assertThat(original.takeOver(false))
        .contains(new Loss(Loss.Kind.REPLACED, 100, Long.MAX_VALUE));
  }

  @Test
  void keepingTheOwnManifestAfterARecoveryKeepsItsRecords() throws IOException {
    settings.remove("log.segment.delete.delay.ms");
    settings.put("log.retention.check.interval.ms", "500");
    Site original = uploaded(3, "500");
    Image early = original.disks().getFirst();
    original.write(100);
    original.await(
        "the local deletion",
        () -> localStart(original, 2) == 200 && localStart(original, 3) == 200);
    Site site =
        sites.add("c", 3).with(List.of(early, original.disks().get(1), original.disks().get(2)));

    site.recover();
    site.await("the refusal", () -> site.claim().isRefused());
    sites.remove(original);

    assertThat(site.takeOver(true)).containsExactly(new Loss(Loss.Kind.GIVEN_UP, 100, 200));
    assertThat(site.read()).isEqualTo(written);
  }

  @Test
  void aRecoveryDuringATakeOverNeedsANewConfirmation() {
    Site site = uploaded(3, "-2");
    site.nodes.store.faults(new SimObjectStore.Faults(100, 0, 0, 0, 0));
    var own = new TakeOverStores.Partition(site.id(), RemotePointer.Adoption.OWN, 0);
    site.nodes.submit(new TakeOverStores(site.claim().token().generation(), 0, 0, List.of(own)));
    site.stop();

    site.nodes.store.faults(SimObjectStore.Faults.NONE);
    site.recover();
    site.runFor(30_000);

    assertThat(site.claim().refusal()).contains("during a take-over");
  }

  @Test
  void aTakeOverOfATopicThatIsNoLongerTieredDoesNotBlockALaterRecovery() throws IOException {
    Site site = uploaded(3, "-2");
    site.configure(TierConfigs.ENABLE, "false");
    site.await("the objects are deleted", () -> data().isEmpty());
    displace(site);
    site.takeOver(false);

    site.stop();
    site.recover();

    site.awaitOwner();
  }

  @Test
  void aDamagedLastObjectDoesNotHideThatEarlierRecordsDiffer() throws IOException {
    settings.remove("log.segment.delete.delay.ms");
    Site original = uploaded(1, "500");
    Site clone = sites.add("c", 1).with(original.disks());
    uploadTwoObjects(original);
    original.stop();
    assertThat(clone.start().awaitVerdict()).isFalse();
    clone.takeOver(true);
    uploadTwoObjects(clone);
    sites.remove(clone);
    String last = clone.changes.stream().filter(name -> name.endsWith(".data")).toList().getLast();
    Arrays.fill(sites.store.objects().get(last), (byte) 0);
    assertThat(original.start().awaitVerdict()).isFalse();

    assertThat(original.takeOver(false))
        .anyMatch(loss -> loss.kind() == Loss.Kind.REPLACED && loss.from() <= 100);
  }

  @Test
  void aTakeOverReportsRecordsAsUnverifiedIfTheOverlappingObjectIsDamaged() throws IOException {
    settings.remove("log.segment.delete.delay.ms");
    Site site = uploaded(1, "500");
    uploadTwoObjects(site);
    String last = site.changes.stream().filter(name -> name.endsWith(".data")).toList().getLast();
    var earlier = new TreeMap<>(sites.store.objects());
    displace(site);
    site.takeOver(true);
    sites.store.objects().clear();
    sites.store.objects().putAll(earlier);
    Arrays.fill(earlier.get(last), (byte) 0);
    var prefix = new RemotePrefix("c", site.id());
    var local = new PartitionTakeOver.LocalLog(150, 200, at -> new BatchId(at, 0, 0));

    var newest = NewestManifest.find(sites.store, prefix);
    var takeOver = new PartitionTakeOver(sites.store, prefix, site.pointer(), newest, local);

    assertThat(takeOver.decide(false).losses()).contains(new Loss(Loss.Kind.UNVERIFIED, 0, 200));
  }

  @Test
  void aTakeOverLetsConsumersPassAnObjectThatWasLostWhileTieringEnded() throws IOException {
    Site site = withNewReplica();
    site.configure("min.insync.replicas", "3");
    site.configure(TierConfigs.ENABLE, "false");
    site.runFor(5_000);
    replaceDisk(site, 1);
    replaceDisk(site, 3);
    data().forEach(sites.store.objects()::remove);

    assertThat(site.takeOver(false)).anyMatch(loss -> loss.kind() == Loss.Kind.MISSING);

    assertThat(site.read()).isEqualTo(written.tailMap(100L));
  }

  @Test
  void aRenewalThatIsCommittedAfterAPauseAllowsNoChange() throws IOException {
    // The next copy of the state becomes due during the pause.
    settings.put("remote.log.state.interval.ms", "30000");
    Site original = uploaded(1, "500");
    Site clone = sites.add("c", 1).with(original.disks());
    original.runFor(3_000);
    assertThat(clone.start().awaitVerdict()).isFalse();
    original.write(1);
    original.configure("retention.ms", "99999999");
    // The pause begins when the store has answered a renewal, whose result is not committed yet.
    long requests = original.nodes.store.renewalRequests();
    while (original.nodes.store.renewalRequests() == requests) {
      original.runFor(1);
    }

    original.nodes.machine(1).pause(30_000);
    clone.runFor(15_000);
    clone.takeOver(true);
    original.changes.clear();
    clone.runFor(30_000);

    assertThat(original.claim().isRefused()).isTrue();
    assertThat(original.changes).isEmpty();
  }

  @Test
  void anOwnerThatWasPausedChangesNothingAfterACloneHasTakenOver() throws IOException {
    settings.put("remote.log.state.interval.ms", "500");
    Site original = uploaded(1, "500");
    Site clone = sites.add("c", 1).with(original.disks());
    original.runFor(3_000);
    assertThat(clone.start().awaitVerdict()).isFalse();
    original.write(1);
    original.configure("retention.ms", "99999999");

    original.nodes.machine(1).pause(30_000);
    clone.runFor(15_000);
    clone.takeOver(true);
    original.changes.clear();
    clone.runFor(30_000);

    assertThat(original.claim().isRefused()).isTrue();
    assertThat(original.changes).isEmpty();
  }

  @Test
  void nothingIsDeletedUntilTheOwnershipIsRenewed() {
    Site site = uploaded(1, "-2");
    List<String> objects = data();

    site.nodes.store.failRenewals(true);
    site.deleteTopic();
    site.runFor(30_000);
    assertThat(data()).isEqualTo(objects);

    site.nodes.store.failRenewals(false);
    site.await("the purge", () -> data().isEmpty());
  }

  @Test
  void theDelayOfDeletionsGoesOnAcrossRestartsButNotWhileTheClusterIsDown() {
    settings.remove("log.segment.delete.delay.ms");
    settings.put("remote.log.delete.delay.ms", "300000");
    Site site = uploaded(1, "-2");
    List<String> objects = data();

    site.trim(site.endOffset());
    site.stop();
    site.nodes.machine(1).jumpWall(HOUR_MS);
    for (int minute = 0; minute < 4; minute++) {
      site.start().runFor(60_000);
      site.stop();
    }
    assertThat(data()).isEqualTo(objects);

    site.start().runFor(8 * 60_000);
    assertThat(data()).isEmpty();
  }

  @Test
  void aClusterWhoseStoreWasPutBackKeepsItsLocalRecords() throws IOException {
    settings.put("log.retention.check.interval.ms", "500");
    Site site = uploaded(1, "60000");

    sites.store.objects().clear();
    site.runFor(120_000);

    assertThat(site.warnings()).contains("not the owner", "put back to an earlier state");
    site.takeOver(false);
    site.await("the upload", () -> site.pointer().hasRecords());
    assertThat(site.read()).isEqualTo(written);
  }

  @Test
  void aSingleNodeWaitsForItsFormerProcessOnlyAfterACrash() {
    Site site = uploaded(1, "-2");

    site.nodes.stop(1);
    site.start().runFor(500);
    assertThat(Ownership.mayChange(site.nodes.image(), Ownership.Store.TIERS, 1)).isTrue();

    site.nodes.kill(1);
    site.start().runFor(3_000);
    assertThat(Ownership.mayChange(site.nodes.image(), Ownership.Store.TIERS, 1)).isFalse();
    site.awaitOwner();
  }

  @Test
  void ofTwoClonesThatStartAtOnceOnlyOneBecomesTheOwner() {
    Site original = uploaded(1, "-2");
    original.nodes.stop(1);
    for (int round = 0; round < 10; round++) {
      List<Site> clones = List.of(original, sites.add("c", 1).with(original.disks()));
      clones.forEach(
          each -> each.nodes.store.faults(new SimObjectStore.Faults(0, 20, 2_000, 0, 300)));

      clones.forEach(each -> each.nodes.launch(1));
      original.runFor(20_000);
      clones.forEach(each -> each.nodes.store.faults(SimObjectStore.Faults.NONE));
      original.runFor(20_000);

      List<Site> owners = clones.stream().filter(Site::awaitVerdict).toList();
      assertThat(owners).hasSizeLessThan(2);
      if (owners.isEmpty()) {
        // A withdrawn token has arrived after its deletion. A take-over decides.
        return;
      }
      original = owners.getFirst();
      original.nodes.stop(1);
      clones.stream().filter(each -> !owners.contains(each)).forEach(sites::remove);
    }
  }

  /// Three replicas that keep all records locally, of which node 2 has only those since the last
  /// upload.
  private Site withNewReplica() {
    Site site = uploaded(3, "-2");
    replaceDisk(site, 2);
    written.putAll(site.write(1));
    assertThat(localStart(site, 2)).isPositive();
    return site;
  }

  private static void replaceDisk(Site site, int id) {
    site.nodes.kill(id);
    site.quorum.disk(id).become(Image.EMPTY);
    site.start().awaitInSync();
    site.quorum.awaitVoters(id, 1, 2, 3);
  }

  private static void uploadTwoObjects(Site site) {
    for (long end : List.of(150L, 200L)) {
      site.write(50);
      site.await("the upload", () -> site.pointer().endOffset() == end);
    }
  }

  /// Lets a clone be the owner for a while, so that the site needs a take-over.
  private void displace(Site site) {
    site.stop();
    Site clone = sites.add("c", site.ids().length).with(site.disks()).start();
    clone.awaitOwner();
    sites.remove(clone);
    assertThat(site.start().awaitVerdict()).isFalse();
  }

  private void assertAllReplicasBecomeWhole(Site site) {
    assertThat(site.read()).isEqualTo(written);
    site.await("the objects are deleted", () -> data().isEmpty());
    site.awaitInSync();
    for (int id : site.ids()) {
      assertThat(localStart(site, id)).isZero();
    }
    lead(site, 2);
    assertThat(site.read()).isEqualTo(written);
  }

  private Site uploaded(int nodes, String localRetentionMs) {
    Site site = sites.add("c", nodes).start();
    site.create(
        nodes,
        Map.of(
            TierConfigs.ENABLE,
            "true",
            "remote.log.delete.on.disable",
            "true",
            "segment.ms",
            "1000",
            "retention.ms",
            "-1",
            "local.retention.ms",
            localRetentionMs));
    written.putAll(site.write(100));
    site.await("the upload", () -> site.pointer().endOffset() == 100);
    site.runFor(2_000);
    return site;
  }

  private static void lead(Site site, int id) {
    List<Integer> order = Stream.concat(Stream.of(id), Stream.of(1, 2, 3)).distinct().toList();
    site.nodes.submit(
        new MovePartitions(List.of(new MovePartitions.Wanted("t", 0, order)), false, "a test"));
    site.nodes.submit(new ElectLeaders(false, null));
    site.await("node " + id + " leads", () -> site.state().leader() == id);
  }

  private static long localStart(Site site, int id) {
    return site.nodes.poll(id, "t", 0, each -> each.log().startOffset());
  }

  private List<String> data() {
    return sites.store.objects().keySet().stream().filter(name -> name.endsWith(".data")).toList();
  }
}
