package barnabas.log.directory;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.AppendResult;
import barnabas.log.CompactionConfig;
import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.file.LogId;
import barnabas.log.journal.JournalRig;
import barnabas.log.producer.ProducerDecision;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimVolume;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A log directory on a simulated disk, with a model of its logs' required contents.
final class CrashRig {
  static final String DISK = "d";
  private static final int LOOPS = 2;
  private static final int PRODUCERS = 3;
  private static final int ONE_EPOCH_EVERY = 5;
  private static final int ONE_EPOCH_AT = 2;
  private static final int LARGE_BATCHES_EVERY = 10;
  private static final int LARGE_BATCHES_AT = 7;
  private static final int LARGE_SEGMENT_BYTES = 4 << 20;
  private static final long PATIENCE_MS = 10_000_000;

  /// Each process run draws one: the sorter never runs by itself, runs at times, or keeps up.
  private static final double[] BUSY_SHARES = {0, 0, 0.01, 2};

  /// Seeds from this one on run on a slow volume, where journal writes overlap.
  static final long VOLUME_SEEDS = 1_000_000;

  final SimWorld world;
  final SimNode node;
  final SimRandomness random;
  final List<CrashLog> logs = new ArrayList<>();

  /// Errors of the disk that operations ended with.
  final List<String> failures = new ArrayList<>();

  /// What the disk does while nothing else is asked for.
  DiskFaults usual = DiskFaults.NONE;

  /// Whether a head of the journal was damaged, which the next start mends.
  boolean headDamaged;

  /// Whether lives may end by the power going, so that what is not synced is lost.
  boolean powerFails;

  /// Whether the disk fails, so that reads may be refused.
  boolean failing;

  /// Whether there are transactions, in the logs whose batches stay as they are.
  boolean transactions;

  /// Whether the logs have other replicas, see [CrashReplica].
  boolean replicated;

  /// Who is told what happens.
  final CrashTrace scenario;

  private boolean isFinalized;

  LogDirectory directory;
  private final List<LogRegistry> registries = new ArrayList<>();

  CrashRig(long seed, CrashTrace scenario) {
    this.scenario = scenario;
    world = new SimWorld(seed, SimTuning.ROUGH);
    node = world.node("n");
    random = world.random();
    if (isOnVolume()) {
      SimVolume volume = SimVolume.random(seed);
      node.medium(DISK).limit(seed % 5 == 0 ? volume : volume.reportingAtRandom(seed));
    }
    for (int i = 0; i < 5; i++) {
      LogSettings settings = changing(LogSettings.DEFAULT).segmentBytes(30_000).build();
      switch (i) {
        case 1 -> settings = changing(settings).retention(-1, 60_000).build();
        case 2 -> settings = settings.withFlush(1 + random.nextInt(20), 5);
        case 3 -> settings = changing(settings).segmentBytes(roomy(seed)).build();
        case 4 -> settings = compacted(settings);
        default -> {}
      }
      logs.add(new CrashLog(new LogId(new Uuid(0x4000 + i, seed), i), settings, i % LOOPS));
    }
  }

  /// In some seeds there is room for batches that are larger than what is read of a file at once.
  private static int roomy(long seed) {
    return seed % LARGE_BATCHES_EVERY == LARGE_BATCHES_AT ? LARGE_SEGMENT_BYTES : 300_000;
  }

  /// One whose small segments are put together all the time. Since no key comes twice, all batches
  /// stay as they are.
  private static LogSettings compacted(LogSettings settings) {
    return changing(settings)
        .segmentMs(3)
        .retention(-1, -1)
        .compaction(CompactionConfig.ON.withDirtyRatioMin(0))
        .build();
  }

  /// Lets the disk fail like that from now on.
  void faults(DiskFaults faults) {
    node.medium(DISK).faults(scenario.telling(this, faults));
  }

  SimLoop loop(CrashLog log) {
    return node.loop("loop-" + log.loop);
  }

  private SimLoop journalLoop() {
    return node.loop("journal");
  }

  /// Opens the directory and its logs, as a node does when it starts; false if the power went or
  /// the directory can't be opened.
  boolean start() {
    int incarnation = node.processRuns();
    registries.clear();
    logs.forEach(log -> log.log = null);
    List<LogDirectory> opened = new ArrayList<>();
    int failed = failures.size();
    Disk disk = node.disk(DISK);
    journalLoop()
        .post(
            () ->
                LogDirectory.open(
                    disk,
                    journalLoop(),
                    directorySettings(),
                    node.randomness(),
                    node.meter(),
                    Outcome.of(opened::add, this::failed)));
    await(incarnation, () -> !opened.isEmpty() || failures.size() > failed);
    if (node.processRuns() != incarnation || opened.isEmpty()) {
      return false;
    }
    directory = opened.getFirst();
    isFinalized |= random.chance(60);
    if (isFinalized) {
      directory.finalized();
    }
    headDamaged = false;
    for (int i = 0; i < LOOPS; i++) {
      directory.createRegistry(node.loop("loop-" + i), registries::add);
    }
    await(incarnation, () -> registries.size() == LOOPS);
    for (CrashLog log : logs) {
      if (node.processRuns() == incarnation) {
        openOrCreate(log, failed);
      }
    }
    return await(
        incarnation,
        () -> logs.stream().allMatch(log -> log.log != null) || failures.size() > failed);
  }

  private void openOrCreate(CrashLog log, int failed) {
    int incarnation = node.processRuns();
    Outcome<PartitionLog> outcome =
        Outcome.of(
            opened -> {
              log.log = opened;
              log.created = true;
            },
            this::failed);
    boolean found = directory.logs().contains(log.id);
    assertThat(found || !log.created).as("seed %s: %s is there", world.seed(), log).isTrue();
    loop(log)
        .post(
            () -> {
              LogRegistry registry =
                  registries.stream().filter(s -> s.loop() == loop(log)).findFirst().orElseThrow();
              if (found) {
                registry.open(log.id, log.settings, new Listener(log), outcome);
              } else {
                registry.create(log.id, log.settings, new Listener(log), outcome);
              }
            });
    await(incarnation, () -> log.log != null || failures.size() > failed);
  }

  /// Runs until a condition holds; false if the node's life ended before.
  boolean await(int incarnation, java.util.function.BooleanSupplier condition) {
    boolean held =
        world.runUntil(
            () -> node.processRuns() != incarnation || condition.getAsBoolean(), PATIENCE_MS);
    assertThat(held)
        .as(() -> "seed " + world.seed() + " comes to an end\n" + world.lastEvents())
        .isTrue();
    return node.processRuns() == incarnation;
  }

  void failed(IOException cause) {
    failures.add(String.valueOf(cause.getMessage()));
  }

  /// Appends some batches of any size to a log, in one call.
  void append(CrashLog model) {
    PartitionLog log = model.open();
    if (!log.acceptsAppends()) {
      return;
    }
    List<CrashLog.Batch> batches = new ArrayList<>();
    long next = log.endOffset();
    model.cut(next);
    int bytes = 0;
    int count = random.chance(80) ? 1 : 3;
    for (int i = 0; i < count; i++) {
      boolean transactional =
          transactions && count == 1 && !model.settings.compaction().enabled() && random.chance(50);
      CrashLog.Batch batch =
          transactional
              ? new CrashTransactions(this, model).next(next, leaderEpoch(), valueBytes(model))
              : batch(model, next, valueBytes(model), count == 1);
      batches.add(batch);
      next = batch.nextOffset();
      bytes += batch.bytes().length;
    }
    if (!model.isHarmed() && !batches.getFirst().view().isControl()) {
      assertThat(log.producers().decide(batches.getFirst().view(), false))
          .as("seed %s: %s takes what comes next at %s", world.seed(), model, log.endOffset())
          .isInstanceOf(ProducerDecision.Accept.class);
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    batches.forEach(batch -> all.put(batch.bytes()));
    model.batches.addAll(batches);
    scenario.report(
        this, model, "append %d to %d, %d bytes".formatted(log.endOffset(), next, bytes));
    AppendResult result =
        replicated && random.chance(50)
            ? CrashReplica.copy(log, all.flip())
            : log.append(all.flip());
    if (!(result instanceof AppendResult.Appended)) {
      model.batches.removeAll(batches);
    }
  }

  private int valueBytes(CrashLog model) {
    int kind = random.nextInt(20);
    if (kind == 19 && model.settings.segmentBytes() == LARGE_SEGMENT_BYTES) {
      return 100_000 + random.nextInt(500_000);
    }
    return kind < 16 ? random.nextInt(400) : kind < 18 ? 7_000 + random.nextInt(2_000) : 9_000;
  }

  private CrashLog.Batch batch(
      CrashLog model, long baseOffset, int valueBytes, boolean mayHaveProducer) {
    byte[] value = new byte[valueBytes];
    for (int i = 0; i < valueBytes; i += 8) {
      long bits = random.nextLong();
      for (int j = i; j < Math.min(i + 8, valueBytes); j++) {
        value[j] = (byte) (bits >>> (j % 8 * 8));
      }
    }
    int records = 1 + random.nextInt(3);
    BatchBuilder builder = new BatchBuilder().baseOffset(baseOffset).leaderEpoch(leaderEpoch());
    if (mayHaveProducer && random.chance(60)) {
      produceNext(model, 1 + random.nextInt(PRODUCERS), builder);
    }
    long timestampMs = node.wallMs() + random.nextInt(50);
    for (int i = 0; i < records; i++) {
      boolean keyed = model.settings.compaction().enabled();
      ByteBuffer key = ByteBuffer.allocate(Long.BYTES).putLong(0, baseOffset + i);
      builder.append(timestampMs, keyed ? key : null, ByteBuffer.wrap(value), List.of());
    }
    RecordBatch built = builder.build();
    ByteBuffer bytes = built.bytes();
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return new CrashLog.Batch(baseOffset, built.nextOffset(), copy);
  }

  /// Rises with each life, as where each life is another leader's; in some seeds all lives are
  /// those of one leader, so that what a life left behind would fit into the next one.
  private int leaderEpoch() {
    return world.seed() % ONE_EPOCH_EVERY == ONE_EPOCH_AT ? 1 : node.processRuns();
  }

  /// Makes a batch the next one of its producer, or the first one of the producer's next epoch.
  private void produceNext(CrashLog model, long producerId, BatchBuilder builder) {
    List<CrashLog.Batch> last = model.lastOf(producerId, 1);
    if (last.isEmpty()) {
      builder.producer(producerId, (short) 0, 0);
      return;
    }
    RecordBatch before = last.getFirst().view();
    if (random.chance(10)) {
      builder.producer(producerId, (short) (before.producerEpoch() + 1), 0);
    } else {
      builder.producer(producerId, before.producerEpoch(), before.lastSequence() + 1);
    }
  }

  /// Gives up records before some acknowledged offset.
  void deleteSome(CrashLog model) {
    PartitionLog log = model.open();
    long span = log.syncedOffset() - log.startOffset();
    if (span > 0 && log.acceptsAppends()) {
      long offset = log.startOffset() + random.upTo(span);
      model.startAsked = Math.max(model.startAsked, offset);
      scenario.report(this, model, "delete before " + offset);
      log.deleteRecordsBefore(
          offset,
          Outcome.of(
              start -> {
                scenario.report(this, model, "deleted before " + start);
                model.startAcknowledged = Math.max(model.startAcknowledged, start);
              },
              this::failed));
    }
  }

  /// Cuts the end of a log off, as a follower does.
  void truncateSome(CrashLog model) {
    PartitionLog log = model.open();
    long span = log.endOffset() - log.startOffset();
    if (span > 0 && (log.acceptsAppends() || replicated) && model.truncating == null) {
      long offset = model.boundaryAt(log.endOffset() - random.upTo(Math.min(span, 6)));
      if (offset < log.endOffset() && offset > Math.max(log.startOffset(), model.startAsked)) {
        model.acknowledged = Math.min(model.acknowledged, offset);
        model.truncating = offset;
        model.truncated = true;
        scenario.report(this, model, "truncate at " + offset);
        log.truncate(
            offset,
            () -> true,
            Outcome.of(
                end -> {
                  scenario.report(this, model, "truncated at " + end);
                  model.cut(end);
                  model.truncating = null;
                },
                this::failed));
      }
    }
  }

  /// Stops the directory cleanly; false if the life ended or the disk failed before.
  boolean stop() {
    int incarnation = node.processRuns();
    int failed = failures.size();
    List<LogDirectory> stopped = new ArrayList<>();
    journalLoop().post(() -> directory.stop(Outcome.of(stopped::add, this::failed)));
    return await(incarnation, () -> !stopped.isEmpty() || failures.size() > failed)
        && !stopped.isEmpty();
  }

  /// Notes what a log acknowledges.
  private final class Listener implements LogListener {
    private final CrashLog model;

    Listener(CrashLog model) {
      this.model = model;
    }

    @Override
    public boolean isReplicated() {
      return replicated;
    }

    /// What is safe outlives the process, but in a relaxed log not the power.
    @Override
    public void safe(long end) {
      scenario.report(CrashRig.this, model, "safe " + end);
      if (model.truncating == null) {
        new CrashTransactions(CrashRig.this, model).checkSafe(end);
        boolean lasts = model.settings.synced() || !powerFails;
        long kept = lasts ? end : model.open().syncedOffset();
        model.acknowledged = Math.max(model.acknowledged, kept);
      }
    }

    @Override
    public void undone(long from, Refusal refusal) {
      scenario.report(CrashRig.this, model, "undone from " + from);
      if (from >= model.open().startOffset()) {
        assertThat(from).isGreaterThanOrEqualTo(model.acknowledged);
      }
    }

    @Override
    public void failed(Refusal refusal) {
      scenario.report(CrashRig.this, model, "failed: " + refusal);
      failures.add(refusal.reason());
    }
  }

  private LogDirectorySettings directorySettings() {
    return new LogDirectorySettings(
        60,
        40_000,
        0,
        0,
        JournalRig.SMALL
            .withBusyShare(BUSY_SHARES[random.nextInt(BUSY_SHARES.length)])
            .withEraseDelayMs(random.chance(70) ? PATIENCE_MS : random.nextInt(300)),
        JournalRig.SMALL_CACHE,
        new CompactorSettings(true, 5, 1 << 20, 0.9, Double.MAX_VALUE, 20_000),
        new ScrubSettings(20, 20_000_000),
        LogDirectorySettings.DEFAULT.producersMax(),
        world.seed() % 3 == 2
            ? 1 + (int) (world.seed() / 3 % 2)
            : LogDirectorySettings.DEFAULT.filesMax(),
        UnloadSettings.DEFAULT);
  }

  private boolean isOnVolume() {
    return world.seed() >= VOLUME_SEEDS;
  }
}
