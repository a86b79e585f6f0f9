package barnabas.log.directory;

import static barnabas.log.LogSettingsBuilder.changing;

import barnabas.log.AppendResult;
import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.cache.CacheSettings;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentFile;
import barnabas.log.journal.JournalSettings;
import barnabas.log.retention.LogRemoval;
import barnabas.record.BatchBuilder;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.ports.SimConnection;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Payload;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A log directory on a simulated node, driven step by step by a test.
public final class LogWorld {

  public static final LogId LOG = new LogId(new Uuid(0x1234_5678_9abcL, 0x4242L), 3);
  public static final JournalSettings JOURNAL =
      new JournalSettings(512 << 10, 1 << 20, 128 << 10, 8 << 10).withBusyShare(2);

  private static final long WAIT_MS = 60_000;

  public final SimWorld world;
  public final SimNode node;
  public final List<String> heard = new ArrayList<>();
  public LogSettings settings = LogSettings.DEFAULT;
  public JournalSettings journal = JOURNAL;

  /// Whether a backlog may grow, and outlast a stop.
  public boolean finalized;

  public CacheSettings cache = new CacheSettings(1 << 20, 16 << 10, 64 << 10);
  public long checkpointMs = 3_600_000;
  long checkpointBytes = 1L << 40;
  public long retentionDelayMs;
  public long retentionIntervalMs;
  ScrubSettings scrub = ScrubSettings.NEVER;
  public int producersMax = 1_000;
  int filesMax = Integer.MAX_VALUE;
  public UnloadSettings unload = UnloadSettings.DEFAULT;

  /// Whether the log is led for followers.
  public boolean replicated;

  public LogDirectory directory;
  public LogRegistry registry;
  public PartitionLog log;

  public LogWorld(long seed, SimTuning tuning) {
    world = new SimWorld(seed, tuning);
    node = world.node("a");
  }

  /// A calm world with an open, empty log.
  public static LogWorld calm() {
    LogWorld calm = new LogWorld(1, SimTuning.CALM);
    calm.start();
    calm.create(LOG);
    return calm;
  }

  /// Starts, and opens an empty log with segments of this size.
  public LogWorld withLog(int segmentBytes) {
    settings = changing(settings).segmentBytes(segmentBytes).build();
    start();
    create(LOG);
    return this;
  }

  public SimLoop loop() {
    return node.loop("l0");
  }

  public SimMedium medium() {
    return node.medium("d0");
  }

  /// Opens the directory and its shelf in the node's present life.
  public void start() {
    directory = null;
    registry = null;
    log = null;
    SimLoop journalLoop = node.loop("journal");
    journalLoop.post(
        () ->
            LogDirectory.open(
                node.disk("d0"),
                journalLoop,
                new LogDirectorySettings(
                    checkpointMs,
                    checkpointBytes,
                    retentionDelayMs,
                    retentionIntervalMs,
                    journal,
                    cache,
                    CompactorSettings.DEFAULT,
                    scrub,
                    producersMax,
                    filesMax,
                    unload),
                node.randomness(),
                node.meter(),
                Outcome.of(
                    opened -> {
                      directory = opened;
                      if (finalized) {
                        opened.finalized();
                      }
                      opened.createRegistry(loop(), made -> registry = made);
                    },
                    LogWorld::fail)));
    until(() -> registry != null);
    // The journal prepares its first file.
    world.runFor(5);
  }

  /// Lets the log's loop unload idle logs, and create small ones.
  public void crowd() {
    onLoop(() -> registry.enableUnloading(unload.replicasThreshold() + 1));
  }

  public void create(LogId id) {
    log = await(loop(), outcome -> registry.create(id, settings, hearing(), outcome));
  }

  public void open(LogId id) {
    log = await(loop(), outcome -> registry.open(id, settings, hearing(), outcome));
  }

  /// Kills the process and starts it again with the log open.
  public void restart() {
    node.kill();
    start();
    open(LOG);
  }

  /// Stops cleanly.
  public void stop() {
    await(node.loop("journal"), directory::stop);
  }

  /// Stops cleanly, and ends the process.
  public void exit() {
    stop();
    node.kill();
  }

  /// Stops cleanly and starts again with the log open.
  public void stopAndStart() {
    stop();
    restart();
  }

  public void checkpoint() {
    boolean[] done = new boolean[1];
    node.loop("journal").post(() -> directory.checkpoint(() -> done[0] = true));
    until(() -> done[0]);
  }

  /// Has the log's records written to their files, as a timestamp search does.
  public void flush() {
    List<PartitionLog.Found> found = new ArrayList<>();
    onLoop(() -> log.findMaxTimestamp(0, Outcome.of(found::add, LogWorld::fail)));
    until(() -> !found.isEmpty());
  }

  /// Sorts a segment of a directory that is not open.
  public void sortOnDisk(LogId id, long base) {
    sortOnDisk(id, base, Integer.MAX_VALUE);
  }

  /// The same up to a position.
  public void sortOnDisk(LogId id, long base, int end) {
    onDisk(
        folder -> {
          try (SegmentFile file = SegmentFile.open(folder, id, base)) {
            ByteBuffer unsorted =
                ByteBuffer.allocate(Math.min(end, file.size()) - file.fileBytes());
            file.read(file.fileBytes(), unsorted);
            DiskFile sorted = folder.open(file.path());
            sorted.write(file.fileBytes(), unsorted.flip());
            sorted.sync();
            sorted.close();
            if (end >= file.size()) {
              file.deleteExtents();
            }
            return file;
          }
        });
  }

  /// Lowers the disk's capacity to the space that is in use.
  public void fillDisk() {
    medium().capacity(medium().usedBytes());
  }

  /// Runs a task on the log's loop, to its end.
  public void onLoop(Runnable task) {
    boolean[] ran = new boolean[1];
    loop()
        .post(
            () -> {
              task.run();
              ran[0] = true;
            });
    until(() -> ran[0]);
  }

  /// Runs a task on the directory's disk, and returns its result.
  public <T> T onDisk(Disk.Task<T> task) {
    return await(loop(), outcome -> node.disk("d0").run(loop(), 0, task, outcome));
  }

  /// Starts an operation on a loop, and waits for its success.
  private <T> T await(SimLoop loop, Consumer<Outcome<T>> operation) {
    return world.await(
        WAIT_MS, done -> loop.post(() -> operation.accept(Outcome.of(done, LogWorld::fail))));
  }

  /// Appends one batch of records, whose values are given, and gives its base offset.
  public long append(String... values) {
    return append(1_000, values);
  }

  public long append(long timestampMs, String... values) {
    return appended(result(batch(log.endOffset(), 0, timestampMs, values)));
  }

  public AppendResult result(RecordBatch batch) {
    AppendResult[] result = new AppendResult[1];
    onLoop(() -> result[0] = log.append(batch.bytes()));
    return result[0];
  }

  public static long appended(AppendResult result) {
    return switch (result) {
      case AppendResult.Appended at -> at.baseOffset();
      case AppendResult.Refused refused -> throw new AssertionError(refused.refusal().reason());
    };
  }

  /// Appends and waits until it is synced.
  public long appendSynced(String... values) {
    long base = append(values);
    until(() -> log.syncedOffset() == log.endOffset());
    return base;
  }

  public static RecordBatch batch(long baseOffset, int epoch, long timestampMs, String... values) {
    BatchBuilder builder = new BatchBuilder().baseOffset(baseOffset).leaderEpoch(epoch);
    for (String value : values) {
      builder.append(timestampMs, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }
    return builder.build();
  }

  /// The bytes of a value that has its number in front.
  public static String value(int number, int size) {
    return number + ":" + "x".repeat(size);
  }

  public ReadResult read(long offset, int maxBytes, long limit, boolean firstWhole) {
    ReadResult[] result = new ReadResult[1];
    onLoop(() -> log.read(offset, maxBytes, limit, firstWhole, r -> result[0] = r));
    until(() -> result[0] != null);
    return result[0];
  }

  /// The bytes of a read that must give some.
  public ByteBuffer bytes(ReadResult result) {
    return switch (result) {
      case ReadResult.Batches(Payload payload, long next, _) -> bytes(payload);
      case ReadResult.OutOfRange _ -> throw new AssertionError("out of range");
      case ReadResult.Refused refused -> throw new AssertionError(refused.refusal().reason());
    };
  }

  public static ByteBuffer bytes(Payload payload) {
    ByteBuffer bytes = ByteBuffer.allocate(payload.size()).put(SimConnection.bytesOf(payload));
    payload.release();
    return bytes.flip();
  }

  /// Offset and value of every record from `offset` on, read a piece at a time.
  public List<String> records(long offset, int maxBytes) {
    List<String> records = new ArrayList<>();
    long next = offset;
    while (next < log.writtenOffset()) {
      ReadResult result = read(next, maxBytes, Long.MAX_VALUE, true);
      if (!(result instanceof ReadResult.Batches batches)) {
        throw new AssertionError(next + ": " + result);
      }
      if (batches.nextOffset() <= next) {
        throw new AssertionError("no progress at " + next);
      }
      records.addAll(records(bytes(batches.payload())));
      next = batches.nextOffset();
    }
    return records;
  }

  public static List<String> records(ByteBuffer bytes) {
    List<String> records = new ArrayList<>();
    for (RecordBatch batch : RecordBatches.in(bytes)) {
      if (!batch.crcIsValid()) {
        throw new AssertionError("a bad batch was served: " + batch);
      }
      for (Record each : batch.records(1 << 20)) {
        records.add(each.offset() + "=" + StandardCharsets.UTF_8.decode(each.value().duplicate()));
      }
    }
    return records;
  }

  public void until(java.util.function.BooleanSupplier condition) {
    if (!world.runUntil(condition, WAIT_MS)) {
      throw new AssertionError("it doesn't come: " + world.lastEvents());
    }
  }

  public static void fail(IOException cause) {
    throw new AssertionError(cause);
  }

  LogListener hearing() {
    Consumer<String> hear = heard::add;
    return new LogListener() {
      @Override
      public boolean isReplicated() {
        return replicated;
      }

      @Override
      public void written(long end) {
        if (replicated) {
          hear.accept("written " + end + ", synced " + log.syncedOffset());
        }
      }

      @Override
      public String name(LogId log) {
        return "flights-" + log.partition();
      }

      @Override
      public void safe(long end) {
        hear.accept("safe " + end);
      }

      @Override
      public void undone(long from, Refusal refusal) {
        hear.accept("undone " + from);
      }

      @Override
      public void removed(LogRemoval removal) {
        hear.accept(removal.toString());
      }

      @Override
      public void failed(Refusal refusal) {
        hear.accept("failed");
      }
    };
  }
}
