package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimTuning;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Outcome;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that a start reads no records before the recovery point, and durably removes the
/// clean-shutdown marker.
class StartTest {

  private static final int BATCHES = 12;

  @Test
  void afterACleanStopNoSegmentIsRead() {
    LogWorld w = written();
    w.exit();

    List<String> read = readAtStart(w);

    assertThat(read).isEmpty();
    assertThat(w.log.epochs().entries())
        .containsExactly(new EpochHistory.Entry(1, 0), new EpochHistory.Entry(2, BATCHES / 2));
  }

  @Test
  void afterAKillOnlyWhatLiesBehindTheCheckpointIsRead() {
    LogWorld w = killedBehindACheckpoint();

    List<String> read = touchedAtStart(w, DiskFaults.Kind.READ);

    assertThat(read)
        .filteredOn(path -> path.endsWith(".log") || path.endsWith(".extents"))
        .isNotEmpty()
        .containsOnly(LogFiles.extents(LogWorld.LOG, BATCHES));
    assertThat(w.log.endOffset()).isEqualTo(BATCHES + 1);
  }

  @Test
  void afterAKillNothingIsStoredThatTheNextCheckpointStoresBesideTheLoad() {
    LogWorld w = killedBehindACheckpoint();

    List<String> written = touchedAtStart(w, DiskFaults.Kind.WRITE);

    assertThat(written)
        .isNotEmpty()
        .noneMatch(path -> path.contains(LogFiles.EPOCHS))
        .noneMatch(path -> path.equals(LogFiles.producers(LogWorld.LOG, BATCHES + 1)));
  }

  @Test
  void aStartWithoutNewIndexEntriesSyncsTheFileSystemOnce() {
    LogWorld w = killedBehindACheckpoint();
    int[] syncs = {0};

    w.onDisk(folder -> new DirectoryRecovery(counting(folder, syncs), LogWorld.JOURNAL, 1).run());

    assertThat(syncs[0]).isEqualTo(1);
  }

  /// The folder, with a count of the calls that finish its first [SharedSync].
  private static Folder counting(Folder folder, int[] count) throws IOException {
    SharedSync shared = folder.shareSyncs(1);
    var first = new ArrayDeque<SharedSync>();
    first.add(
        new SharedSync() {
          @Override
          public void add(DiskFile file) throws IOException {
            shared.add(file);
          }

          @Override
          public void finish(List<String> folders) throws IOException {
            count[0]++;
            shared.finish(folders);
          }
        });
    return (Folder)
        Proxy.newProxyInstance(
            Folder.class.getClassLoader(),
            new Class<?>[] {Folder.class},
            (_, method, arguments) ->
                method.getName().equals("shareSyncs") && !first.isEmpty()
                    ? first.remove()
                    : method.invoke(folder, arguments));
  }

  @Test
  void theNextCheckpointTakesInWhatAStartFoundAfterAKill() {
    LogWorld w = killedBehindACheckpoint();
    w.start();
    w.open(LogWorld.LOG);

    w.checkpoint();
    w.node.kill();

    assertThat(readAtStart(w)).isEmpty();
    assertThat(w.log.endOffset()).isEqualTo(BATCHES + 1);
  }

  @Test
  void whatAStartHasFoundIsMissedIfItIsDamagedBeforeTheNextCheckpoint() throws IOException {
    LogWorld w = killedBehindACheckpoint();
    w.start();
    w.node.kill();
    w.sortOnDisk(LogWorld.LOG, BATCHES);
    w.medium().flipBit(LogFiles.segment(LogWorld.LOG, BATCHES), 100, 3);

    w.start();
    w.open(LogWorld.LOG);

    assertThat(w.log.damages())
        .containsExactly(new Damage(BATCHES, BATCHES + 1, "the bytes are missing"));
    assertThat(w.log.endOffset()).isEqualTo(BATCHES + 1);
  }

  /// Each of them makes the stored epochs those of an older generation of the log.
  @Test
  void truncationsThatTakeNoEpochAwayLeaveTheEpochsKnown() {
    LogWorld w = written();
    w.checkpoint();
    for (int end = BATCHES - 1; end > BATCHES - 4; end--) {
      List<Long> ends = new ArrayList<>();
      long offset = end;
      w.onLoop(() -> w.log.truncate(offset, () -> true, Outcome.of(ends::add, LogWorld::fail)));
      w.until(() -> !ends.isEmpty());
    }
    w.node.kill();

    List<String> read = readAtStart(w);

    assertThat(read).doesNotContain(LogFiles.segment(LogWorld.LOG, 0));
    assertThat(w.log.endOffset()).isEqualTo(BATCHES - 3);
    assertThat(w.log.epochs().latest()).isEqualTo(2);
  }

  @Test
  void theMarkOfACleanStopIsGoneOnceItWasSeenWhateverFollows() {
    LogWorld w = written();
    w.exit();
    w.node.kill();
    assertThat(w.onDisk(StartTest::takeCleanMark)).isTrue();

    w.node.cutPower();

    assertThat(w.onDisk(StartTest::takeCleanMark)).isFalse();
  }

  /// The segments that are read until the directory is open.
  private static List<String> readAtStart(LogWorld w) {
    return touchedAtStart(w, DiskFaults.Kind.READ).stream()
        .filter(path -> path.endsWith(".log"))
        .toList();
  }

  /// The files to which something happens until the directory is open.
  private static List<String> touchedAtStart(LogWorld w, DiskFaults.Kind how) {
    List<String> touched = new ArrayList<>();
    w.medium()
        .faults(
            operation -> {
              if (operation.kind() == how) {
                touched.add(operation.path());
              }
              return DiskFaults.Fault.NONE;
            });
    w.start();
    w.medium().faults(DiskFaults.NONE);
    w.open(LogWorld.LOG);
    return touched;
  }

  private static LogWorld killedBehindACheckpoint() {
    LogWorld w = written();
    w.checkpoint();
    LogWorld.appended(w.result(batch(BATCHES)));
    w.until(() -> w.log.syncedOffset() == w.log.endOffset());
    w.node.kill();
    return w;
  }

  /// Segments of three batches each, of two epochs, with a producer.
  private static LogWorld written() {
    LogWorld w = new LogWorld(1, SimTuning.CALM).withLog(20_000);
    for (int i = 0; i < BATCHES; i++) {
      LogWorld.appended(w.result(batch(i)));
      w.until(() -> w.log.syncedOffset() == w.log.endOffset());
    }
    w.world.runUntil(() -> false, 200);
    return w;
  }

  private static RecordBatch batch(int number) {
    return new BatchBuilder()
        .baseOffset(number)
        .leaderEpoch(number < BATCHES / 2 ? 1 : 2)
        .producer(77, (short) 0, number)
        .append(1_000, null, ByteBuffer.wrap(new byte[5_000]))
        .build();
  }

  private static boolean takeCleanMark(Folder folder) throws IOException {
    boolean clean = Checkpoint.hasCleanMark(folder);
    Checkpoint.removeCleanMark(folder);
    return clean;
  }
}
