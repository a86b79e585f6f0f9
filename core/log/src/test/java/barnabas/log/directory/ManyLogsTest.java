package barnabas.log.directory;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.Segment;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.ReadPlan.Purpose;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimTuning;
import barnabas.wire.Payload;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests writing to more logs than the limit of open files, and recovery after that limit was hit.
class ManyLogsTest {
  private static final int LOGS = 40;
  private static final int FILES_MAX = 8;

  /// The journal's header, its current file and a spare.
  private static final int JOURNAL_FILES = 3;

  /// What a directory needs beside the segments: the journal, and what tasks open for a moment.
  private static final int OTHER_FILES = 5 + JOURNAL_FILES;

  @Test
  void moreLogsAreWrittenToThanFilesMayBeOpen() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.filesMax = FILES_MAX;
    w.start();
    List<PartitionLog> logs = logs(w);
    w.medium().filesMax(FILES_MAX + OTHER_FILES);

    for (int round = 0; round < 3; round++) {
      writeToAll(w, logs);
    }

    assertThat(w.heard).doesNotContain("failed").noneMatch(each -> each.startsWith("undone"));
    assertThat(w.node.disk("d0").openFiles()).isLessThanOrEqualTo(FILES_MAX + JOURNAL_FILES);
    for (PartitionLog log : logs) {
      w.log = log;
      assertThat(w.records(0, 1_000)).containsExactly("0=a", "1=a", "2=a");
    }
  }

  @Test
  void appendsAndReadsOfTheNewestRecordsOpenNoFile() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    List<PartitionLog> logs = beyondTheLimit(w);
    List<String> touched = touchedSegments(w);

    for (int round = 1; round < 5; round++) {
      writeToAll(w, logs);
      for (PartitionLog log : logs) {
        w.log = log;
        assertThat(w.records(round, 1_000)).containsExactly(round + "=a");
      }
    }

    assertThat(touched).isEmpty();
  }

  @Test
  void aLogThatBecomesBusyTakesTheDescriptorOfAnother() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.log = beyondTheLimit(w).getFirst();
    assertThat(w.log.segmented().segments().active().hasFile()).isFalse();

    for (int i = 0; i < 20; i++) {
      w.appendSynced(LogWorld.value(i, w.cache.flushBytes() / 16));
    }
    w.world.runFor(1_000);

    assertThat(w.log.segmented().segments().active().hasFile()).isTrue();
    assertThat(w.node.disk("d0").openFiles()).isLessThanOrEqualTo(FILES_MAX + JOURNAL_FILES);
  }

  @Test
  void moreLogsAreReadAtOnceThanFilesMayBeOpen() {
    LogWorld w = new LogWorld(1, SimTuning.ROUGH);
    w.filesMax = 1;
    w.start();
    List<PartitionLog> logs = logs(w);
    for (PartitionLog log : logs) {
      w.log = log;
      for (int i = 0; i < 20; i++) {
        w.appendSynced(LogWorld.value(i, 7_000));
      }
    }
    w.exit();
    w.start();
    List<PartitionLog> again = new ArrayList<>();
    for (PartitionLog log : logs) {
      w.open(log.id());
      again.add(w.log);
    }
    List<ReadResult> results = new ArrayList<>();

    w.onLoop(() -> again.forEach(log -> log.read(1, 1_000, Long.MAX_VALUE, true, results::add)));
    w.until(() -> results.size() == LOGS);

    assertThat(results).hasOnlyElementsOfType(ReadResult.Batches.class);
  }

  @Test
  void unsentFetchesLeaveDescriptorsForAppendsAndOtherReads() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    List<PartitionLog> logs = onlyInFiles(w);
    w.medium().filesMax(FILES_MAX + OTHER_FILES);

    Map<PartitionLog, Payload> unsent = fetchAll(w, logs);
    writeToAll(w, logs);

    assertThat(unsent).hasSize(FILES_MAX / 2);
    assertThat(w.heard).doesNotContain("failed").noneMatch(each -> each.startsWith("undone"));
    for (PartitionLog log : logs) {
      w.log = log;
      assertThat(w.records(0, 1_000)).containsExactly("0=a", "1=a");
    }
    assertThat(w.node.disk("d0").openFiles()).isLessThanOrEqualTo(FILES_MAX + JOURNAL_FILES);
  }

  @Test
  void logsThatAFetchLeftOutAreReadOnceItIsSent() {
    LogWorld w = new LogWorld(1, SimTuning.ROUGH);
    List<PartitionLog> left = onlyInFiles(w);
    w.medium().filesMax(FILES_MAX + OTHER_FILES);

    for (int round = 0; round < LOGS / (FILES_MAX / 2); round++) {
      Map<PartitionLog, Payload> sent = fetchAll(w, left);
      left.removeAll(sent.keySet());
      w.onLoop(() -> sent.values().forEach(Payload::release));
      w.world.runFor(100);
    }

    assertThat(left).isEmpty();
  }

  @Test
  void theFileOfADeletedLogCountsUntilItsRecordsAreSent() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    List<PartitionLog> logs = onlyInFiles(w);
    for (PartitionLog log : fetchAll(w, logs).keySet()) {
      logs.remove(log);
      w.onLoop(() -> w.registry.delete(log.id(), Outcome.of(_ -> {}, LogWorld::fail)));
    }

    writeToAll(w, logs);
    w.world.runFor(1_000);

    assertThat(w.node.disk("d0").openFiles()).isLessThanOrEqualTo(FILES_MAX + JOURNAL_FILES);
  }

  @Test
  void aPeriodicCheckpointNotesOnlyTheEndOfALogWithoutADescriptor() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.checkpointMs = 10_000;
    PartitionLog log = beyondTheLimit(w).getFirst();
    w.onLoop(() -> sync(log));

    w.world.runFor(11_000);

    Checkpoint.Entry entry = w.onDisk(Checkpoint::read).get(log.id());
    assertThat(entry.point().offset()).isZero();
    assertThat(entry.durableEnd()).isEqualTo(1);
    w.checkpoint();
    assertThat(w.onDisk(Checkpoint::read).get(log.id()).point().offset()).isEqualTo(1);
  }

  @Test
  void aFlushWaitsUntilFilesCanBeOpenedAgain() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    List<PartitionLog> logs = beyondTheLimit(w);
    w.medium().filesMax(0);

    w.onLoop(() -> logs.forEach(ManyLogsTest::sync));
    w.world.runFor(5_000);
    writeToAll(w, logs);
    w.medium().filesMax(FILES_MAX + OTHER_FILES);
    w.exit();

    assertThat(w.heard).doesNotContain("failed");
    w.start();
    w.open(logs.getFirst().id());
    assertThat(w.records(0, 1_000)).containsExactly("0=a", "1=a");
  }

  @Test
  void flushesThatLackDescriptorsGetThoseOfOtherLogs() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    List<PartitionLog> logs = beyondTheLimit(w);
    w.medium().filesMax(w.node.disk("d0").openFiles());
    int[] synced = {0};

    for (int part = 0; part < 2; part++) {
      for (int i = part; i < LOGS; i += 2) {
        PartitionLog log = logs.get(i);
        w.loop().post(() -> log.segmented().segments().active().sync(() -> synced[0]++));
      }
      w.world.runFor(1);
    }

    assertThat(w.world.runUntil(() -> synced[0] == LOGS, 10_000)).isTrue();
  }

  @Test
  void flushesThatLackDescriptorsAreRetriedInOneTask() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    List<PartitionLog> logs = beyondTheLimit(w);
    w.medium().filesMax(0);
    for (PartitionLog log : logs) {
      w.onLoop(() -> sync(log));
      w.world.runFor(7);
    }
    Set<Long> taskNanos = new HashSet<>();
    w.medium()
        .faults(
            operation -> {
              if (operation.kind() == DiskFaults.Kind.OPEN && operation.path().endsWith(".log")) {
                taskNanos.add(w.world.nanos());
              }
              return DiskFaults.Fault.NONE;
            });

    w.world.runFor(5_000);

    assertThat(taskNanos).hasSizeBetween(1, 10);
  }

  /// That descriptor can't be released before the flush has ended, and may have been the last one.
  @Test
  void aFlushThatLacksADescriptorUsesTheOneThatItsLogHasGotSince() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.log = beyondTheLimit(w).getFirst();
    Segment active = w.log.segmented().segments().active();
    boolean[] synced = {false};
    w.medium().filesMax(0);
    w.onLoop(() -> active.sync(() -> synced[0] = true));
    w.world.runFor(100);

    w.medium().filesMax(Integer.MAX_VALUE);
    w.onLoop(() -> w.log.segmented().segments().open(active, _ -> {}));
    w.until(active::hasFile);
    w.medium().filesMax(0);

    assertThat(synced[0]).isFalse();
    assertThat(w.world.runUntil(() -> synced[0], 10_000)).isTrue();
  }

  @Test
  void aLogWithoutADescriptorGetsItsWholeCheckpointOnceItIsIdle() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.checkpointMs = 10_000;
    PartitionLog log = beyondTheLimit(w).getFirst();

    w.world.runFor(21_000);

    assertThat(w.onDisk(Checkpoint::read).get(log.id()).point().offset()).isEqualTo(1);
  }

  @Test
  void aFlushOfADeletedLogDoesNotReachItsSuccessor() {
    for (long seed = 0; seed < 100; seed++) {
      LogWorld w = new LogWorld(seed, SimTuning.ROUGH);
      List<PartitionLog> logs = beyondTheLimit(w);
      LogId id = logs.getFirst().id();
      boolean[] deleted = new boolean[1];

      w.onLoop(() -> logs.forEach(ManyLogsTest::sync));
      w.onLoop(() -> w.registry.delete(id, Outcome.of(_ -> deleted[0] = true, LogWorld::fail)));
      w.until(() -> deleted[0]);
      w.create(id);
      w.world.runFor(5_000);

      assertThat(w.heard).doesNotContain("failed");
      assertThat(w.<Long>onDisk(folder -> LogTasks.sizeOf(folder, LogFiles.segment(id, 0))))
          .isZero();
    }
  }

  @Test
  void aSegmentIsDeletedOnlyAfterItsFlush() {
    for (long seed = 0; seed < 200; seed++) {
      LogWorld w = new LogWorld(seed, SimTuning.ROUGH);
      w.settings = changing(w.settings).segmentBytes(1_100).build();
      PartitionLog log = beyondTheLimit(w).getFirst();

      w.onLoop(
          () -> {
            log.deleteRecordsBefore(1, Outcome.of(_ -> {}, LogWorld::fail));
            log.append(LogWorld.batch(1, 0, 1_000, LogWorld.value(1, 1_000)).bytes());
          });
      w.world.runFor(1_000);

      assertThat(w.heard).doesNotContain("failed");
      assertThat(w.medium().exists(LogFiles.segment(log.id(), 0))).isFalse();
    }
  }

  @Test
  void acknowledgedRecordsSurviveAPowerCutWhileTheJournalIsReclaimed() {
    for (int seed = 0; seed < 10; seed++) {
      LogWorld w = new LogWorld(seed, SimTuning.ROUGH);
      List<PartitionLog> logs = beyondTheLimit(w);
      int rounds = 10 + 3 * seed;
      for (int round = 0; round < rounds; round++) {
        writeToAll(w, logs, LogWorld.value(round, 4_000));
      }

      w.node.cutPower();
      w.start();

      for (PartitionLog log : logs) {
        w.open(log.id());
        assertThat(w.records(0, 1 << 20)).hasSize(1 + rounds);
      }
    }
  }

  @Test
  void whatWasWrittenToManyLogsIsThereAfterAStopAndAfterAKill() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.filesMax = FILES_MAX;
    w.start();
    List<PartitionLog> logs = logs(w);
    w.medium().filesMax(FILES_MAX + OTHER_FILES);
    writeToAll(w, logs);
    w.checkpoint();
    writeToAll(w, logs);

    w.medium().filesMax(Integer.MAX_VALUE);
    w.node.cutPower();
    w.start();
    w.medium().filesMax(FILES_MAX + OTHER_FILES);
    List<PartitionLog> again = new ArrayList<>();
    for (PartitionLog log : logs) {
      w.open(log.id());
      assertThat(w.records(0, 1_000)).containsExactly("0=a", "1=a");
      again.add(w.log);
    }
    writeToAll(w, again);
    w.stop();
    w.medium().filesMax(Integer.MAX_VALUE);
    w.node.kill();
    w.start();

    for (PartitionLog log : logs) {
      w.open(log.id());
      assertThat(w.records(0, 1_000)).containsExactly("0=a", "1=a", "2=a");
    }
  }

  @Test
  void whenFilesRunOutAppendsAreRefusedForAWhileAndNothingFails() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.start();
    List<PartitionLog> logs = logs(w);
    w.medium().filesMax(OTHER_FILES);

    w.onLoop(() -> logs.forEach(log -> log.append(LogWorld.batch(0, 0, 1_000, "a").bytes())));
    w.until(() -> logs.getLast().refusal() != null);
    assertThat(logs.getLast().refusal().reason()).contains("ulimit -n");
    w.until(() -> logs.stream().allMatch(PartitionLog::acceptsAppends));
    w.checkpoint();

    assertThat(w.heard).contains("undone 0").doesNotContain("failed");
    w.medium().filesMax(Integer.MAX_VALUE);
    w.log = logs.getLast();
    assertThat(w.appendSynced("b")).isZero();
  }

  @Test
  void aLogIsDeletedAndAnotherMadeOnceFilesCanBeOpenedAgain() {
    LogWorld w = LogWorld.calm();
    w.appendSynced("a");
    boolean[] deleted = new boolean[1];
    w.medium().filesMax(0);

    w.onLoop(
        () -> w.registry.delete(LogWorld.LOG, Outcome.of(_ -> deleted[0] = true, LogWorld::fail)));
    w.world.runFor(5_000);
    assertThat(deleted[0]).isFalse();
    w.medium().filesMax(Integer.MAX_VALUE);
    w.until(() -> deleted[0]);
    w.world.runFor(1_000);

    assertThat(w.registry.offline()).isNull();
    assertThat(w.medium().list("")).noneMatch(name -> name.startsWith(LogWorld.LOG.folderName()));
  }

  /// Logs with one record each in the write cache. Most of them have no file descriptor.
  private static List<PartitionLog> beyondTheLimit(LogWorld w) {
    w.filesMax = FILES_MAX;
    w.start();
    List<PartitionLog> logs = logs(w);
    writeToAll(w, logs);
    return logs;
  }

  /// Logs with one record each, after a restart.
  private static List<PartitionLog> onlyInFiles(LogWorld w) {
    List<PartitionLog> before = beyondTheLimit(w);
    w.exit();
    w.start();
    List<PartitionLog> logs = new ArrayList<>();
    for (PartitionLog log : before) {
      w.open(log.id());
      logs.add(w.log);
    }
    return logs;
  }

  /// The records of those logs that gave any. No log may answer with an error.
  private static Map<PartitionLog, Payload> fetchAll(LogWorld w, List<PartitionLog> logs) {
    Map<PartitionLog, ReadResult> results = new LinkedHashMap<>();
    w.onLoop(
        () ->
            logs.forEach(
                log ->
                    log.fetch(
                        0, 1_000, 1, false, Purpose.FETCH, (read, _) -> results.put(log, read))));
    w.until(() -> results.size() == logs.size());
    assertThat(results.values()).hasOnlyElementsOfType(ReadResult.Batches.class);
    Map<PartitionLog, Payload> records = new LinkedHashMap<>();
    results.forEach((log, read) -> records.put(log, ((ReadResult.Batches) read).payload()));
    records.values().removeIf(payload -> payload.size() == 0);
    return records;
  }

  /// Collects the operations on segment files from now on.
  private static List<String> touchedSegments(LogWorld w) {
    List<String> touched = new ArrayList<>();
    w.medium()
        .faults(
            operation -> {
              if (operation.path().endsWith(".log")) {
                touched.add(operation.toString());
              }
              return DiskFaults.Fault.NONE;
            });
    return touched;
  }

  private static void sync(PartitionLog log) {
    log.segmented().segments().active().sync(() -> {});
  }

  private static List<PartitionLog> logs(LogWorld w) {
    List<PartitionLog> logs = new ArrayList<>();
    for (int i = 0; i < LOGS; i++) {
      w.create(new LogId(LogWorld.LOG.topicId(), i));
      logs.add(w.log);
    }
    return logs;
  }

  /// All at once, as a burst of requests does.
  private static void writeToAll(LogWorld w, List<PartitionLog> logs) {
    writeToAll(w, logs, "a");
  }

  private static void writeToAll(LogWorld w, List<PartitionLog> logs, String value) {
    w.onLoop(
        () ->
            logs.forEach(
                log ->
                    LogWorld.appended(
                        log.append(LogWorld.batch(log.endOffset(), 0, 1_000, value).bytes()))));
    w.until(() -> logs.stream().allMatch(log -> log.syncedOffset() == log.endOffset()));
  }
}
