package barnabas.tables.writer;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.process.Backoff;
import barnabas.process.Causes;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.files.Cleanup;
import barnabas.tables.files.KeyIndex;
import barnabas.tables.files.Merges;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.Upserts;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one table up to date, in rounds. A round loads the table, writes the records after its
/// position, commits, and does maintenance. Between rounds the records wait in the topic, so an
/// idle table takes no memory. Owned by the thread of its current round.
final class TableWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);

  /// For reading, and again for merges. Other tables wait meanwhile.
  private static final long TURN_NANOS = 4_000_000_000L;

  /// An idle table has a round this often, so that its group's offsets don't expire.
  private static final long IDLE_MS_MAX = 3_600_000;

  private static final long SWEEP_MS = 24 * IDLE_MS_MAX;
  private static final int ROUNDS_PER_MERGE = 3;
  private static final long MAINTENANCE_BACKOFF_MS = 60_000;

  /// For a sample, a comparison after another engine's commit, and a backlog of small files.
  private static final int LONG_TURNS = 15;

  /// So many new files are merged at once, and not after [#ROUNDS_PER_MERGE].
  private static final int BACKLOG_FILES = 100;

  /// A deleted row leaves its data file, then the manifests, then the snapshots. Each takes up to
  /// this part of the time of erasure, and the last part is for the waits between rounds.
  private static final int ERASURE_STEPS = 4;

  /// In a row. While a table moves to another writer, lost commits are no failure.
  private static final int CONFLICTS_MAX = 4;

  private final String topic;
  private final KeyIndex index;
  private final Verifier verifier;
  private final TableRewrite tableRewrite;
  private final Backoff backoff = new Backoff();
  private final FirstLoad firstLoad = new FirstLoad();
  private final StatusReports reports;

  /// With the names of the staged tables during a rewrite.
  private WriterContext context;

  private Recovery recovery;
  private MissingFiles missingFiles;

  /// The bounds that the last round has reached; null if it has left work.
  private @Nullable TopicBounds reached;

  private @Nullable TableConfig lastConfig;

  /// The table's metadata file after the last round. Another engine's commit changes it.
  private String version = "";

  /// The block for another engine's commit, which is costly to find again. It holds for [#version].
  private @Nullable Blocked foreignBlock;

  /// The leader epochs of the last round that has read all partitions.
  private List<Integer> checkedEpochs = List.of();

  /// Why the last maintenance has failed; empty if it has not. Records are written meanwhile.
  private String maintenanceFailure = "";

  /// Whether the last round has left work of [ChangeKeys#learnInherited].
  private boolean isLearning;

  /// Whether the last round has read all records that the topic had.
  private boolean wasAtEnd;

  private int maintainedSchemaId;
  private long maintainedMs;
  private long roundMs;
  private long maintainedFileCount;
  private long sweptMs;
  private int roundsUntilMerge;
  private int conflicts;

  TableWriter(WriterContext context, String topic) {
    this.context = context;
    this.topic = topic;
    index = new KeyIndex(context.indexes().resolve(topic));
    reports = new StatusReports(context, topic);
    tableRewrite = new TableRewrite(context, topic);
    recovery = new Recovery(context);
    missingFiles = new MissingFiles(context);
    verifier = new Verifier(context, reports.lastVerification());
  }

  /// Callable on any thread.
  TableStatus status() {
    return reports.status();
  }

  /// Runs a round if there is work, and reports its result.
  ///
  /// @return the time until the next one
  long run(TableConfig config) {
    firstLoad.observe(config);
    verifier.advance(config, turns(1));
    long delayMs = runRound(config);
    return verifier.isRunning() ? 0 : delayMs;
  }

  /// Deletes the cache, when another writer has the table or none.
  void retire(boolean stopped) {
    verifier.close();
    index.delete();
    if (stopped) {
      if (context.log().catchUp().statuses().containsKey(topic)) {
        // The table shows this state when it is enabled again.
        context.log().report(status().in(TableStatus.State.STARTING, ""));
      }
      var _ = context.log().admin().deleteGroup(TableNames.group(topic));
    }
  }

  @Override
  public void close() {
    verifier.close();
    index.close();
  }

  private long runRound(TableConfig config) {
    long beganMs = System.currentTimeMillis();
    try {
      follow(tableRewrite.settle(config));
      TopicBounds bounds = TopicBounds.read(context.log().admin(), topic);
      if (lastConfig != null
          && (!lastConfig.jsonColumns().equals(config.jsonColumns())
              || lastConfig.timestampUnit() != config.timestampUnit())) {
        reports.forgetWarning();
      }
      boolean isSameConfig = config.equals(lastConfig);
      if (foreignBlock != null && isSameConfig && !isChangedByOthers()) {
        throw foreignBlock;
      }
      if (!bounds.equals(reached)
          || !isSameConfig
          || !maintenanceFailure.isEmpty()
          || beganMs - roundMs > Math.min(IDLE_MS_MAX, erasureWaitMs(config))
          || isChangedByOthers()) {
        reached = null;
        foreignBlock = null;
        roundMs = beganMs;
        lastConfig = config;
        reached = round(config, bounds) ? bounds : null;
      } else {
        index.close();
      }
      report(
          config,
          maintenanceFailure.isEmpty() ? TableStatus.State.RUNNING : TableStatus.State.FAILED,
          maintenanceFailure,
          "");
      backoff.reset();
      conflicts = 0;
      return reached == null
          ? 0
          : Math.max(0, config.intervalMs() - Math.max(0, System.currentTimeMillis() - beganMs));
    } catch (Blocked e) {
      report(config, TableStatus.State.BLOCKED, String.valueOf(e.getMessage()), e.token());
    } catch (RejectedExecutionException e) {
      LOG.debug("the process is stopping, and Iceberg has closed its threads", e);
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      LOG.debug("a round of {} has failed", topic, e);
      missingFiles.observe(e);
      if (!isConflict(e) || ++conflicts > CONFLICTS_MAX) {
        report(config, TableStatus.State.FAILED, Causes.of(e), "");
      }
    }
    return backoff.nextMs();
  }

  /// Forgets what was known about the earlier tables, at the start and the end of a rewrite.
  private void follow(TableNames names) {
    if (!names.equals(context.names())) {
      context = context.with(names);
      recovery = new Recovery(context);
      missingFiles = new MissingFiles(context);
      reports.changeTable(isStaged());
      lastConfig = null;
      checkedEpochs = List.of();
      wasAtEnd = false;
      maintenanceFailure = "";
    }
  }

  private boolean isStaged() {
    return !context.names().stage().isEmpty();
  }

  private boolean isChangedByOthers() {
    return !context.catalog().version(context.names().rows(topic)).equals(version);
  }

  /// @return whether no work is left
  private boolean round(TableConfig config, TopicBounds bounds) {
    missingFiles.requireNone(config, bounds, roundMs);
    recovery.requireAccepted(config, bounds, turns(LONG_TURNS));
    var reader =
        new RecordReader(topic, context.registry(), config.jsonColumns(), config.timestampUnit());
    try (var errors = new ErrorTable(context.catalog(), context.names().errors(topic), config);
        PinnedTable table = open(config)) {
      tableRewrite.requireSettled(context.names(), errors.table());
      errors.follow(table);
      Stream.of(table, errors.table())
          .filter(Objects::nonNull)
          .forEach(PinnedTable::adoptVersionedNames);
      reports.measure(table, errors.table());
      TopicReader read = write(config, bounds, table, errors, reader);
      wasAtEnd = read.isAtEnd();
      reports.measure(table, errors.table());
      commitGroup(config, bounds, read);
      boolean maintained = maintainIfDue(config, table, errors);
      reports.measure(table, errors.table());
      version = table.metadata().metadataFileLocation();
      read.requireNoFailure();
      if (read.isAtEnd()) {
        checkedEpochs = bounds.epochs();
        firstLoad.end();
      }
      boolean hasAll = !isLearning && (read.isAtEnd() || Layout.stored(table, config) == null);
      if (hasAll && isStaged()) {
        tableRewrite.seal(config, bounds, table, errors.table());
        return false;
      }
      return maintained && hasAll;
    }
  }

  private PinnedTable open(TableConfig config) {
    String name = context.names().rows(topic);
    if (context.catalog().load(name, topic) instanceof PinnedTable existing) {
      return existing;
    }
    PinnedTable table =
        context.catalog().create(name, topic, KafkaColumns.ROWS, config.isFinalized());
    Recovery.note(config, table);
    return table;
  }

  private TopicReader write(
      TableConfig config,
      TopicBounds bounds,
      PinnedTable table,
      ErrorTable errors,
      RecordReader reader) {
    Losses losses = Losses.after(table, config);
    Position from = position(config, table, errors, losses);
    TopicReader read = beginReading(config, bounds, table, from, losses);
    Layout layout = Layout.stored(table, config);
    if (layout == null) {
      commitGroup(config, bounds, read);
      var sample = new TopicReader(context.log().admin(), config, bounds, from, losses);
      layout = Layout.choose(table, config, sample, reader, turns(LONG_TURNS));
    }
    // The writer's own snapshot on top keeps the position when other engines expire earlier ones.
    boolean isForeign = table.foreignChange() != PinnedTable.ForeignChange.NONE;
    if (layout == null) {
      if (from.topicId().isEmpty() || isForeign) {
        // From now on, retention that passes the table blocks it.
        table.append(read.position(roundMs, Map.of()).text(), List.of());
      }
      return read;
    }
    boolean hasKeys = layout.mode() != Layout.Mode.APPEND;
    boolean hasRows = table.total("total-records") > 0;
    read.guardAgainstCompaction(layout.mode(), hasRows, firstLoad);
    Position begin = read.position(0, Map.of());
    errors.skipKnown(begin);
    var keys = new ChangeKeys(table, losses, config.isFinalized(), config.keepsInexact());
    isLearning =
        layout.mode() == Layout.Mode.CHANGES
            && keys.learnInherited(begin, upTo(begin, config, bounds), reader, turns(1));
    if (isLearning) {
      return read;
    }
    Reading.of(config, layout).storeIn(table);
    var mapper = new RowMapper(layout.mode(), layout.decodes(), reader, keys, losses);
    Upserts upserts =
        hasKeys ? new Upserts(table, index, wasAtEnd, () -> requireKnownOrder(losses)) : null;
    if (upserts != null && !from.behindSince().isEmpty()) {
      Function<Position, TopicReader> readers = upTo(begin, config, bounds);
      upserts.recallDeletions(
          to -> new ReadKeys(begin, mapper.forKeys(), to).readSince(from.behindSince(), readers));
    }
    KeySchemaIds keyIds =
        layout.mode() == Layout.Mode.UPSERT ? new KeySchemaIds(table, reader, losses) : null;
    try (var sink = new RowSink(table, errors, upserts, config, mapper, losses, keyIds)) {
      TopicReader.Sink target =
          hasKeys || !begin.rewound()
              ? sink
              : new KeptRows(
                  table, begin, Reading.mappers(context, config, table, layout, keys), sink);
      read.readInto(target, turns(1));
      commit(read, from, hasKeys ? behindSince(from, begin) : List.of(), isForeign, sink, errors);
      errors.follow(table);
    }
    return read;
  }

  /// Commits what was read, unless the position tells nothing new.
  private void commit(
      TopicReader read,
      Position from,
      List<Long> behindSince,
      boolean isForeign,
      RowSink sink,
      ErrorTable errors) {
    Position next = read.position(read.isAtEnd() ? roundMs : from.completeMs(), errors.flush());
    if (isForeign || !next.repeats(from)) {
      sink.commit(read.isAtEnd() ? next : next.withBehindSince(behindSince), read.isAtEnd());
    }
    reports.noteWarning(sink.warning());
  }

  private static List<Long> behindSince(Position from, Position begin) {
    return from.behindSince().isEmpty() ? begin.offsets() : from.behindSince();
  }

  private TopicReader beginReading(
      TableConfig config, TopicBounds bounds, PinnedTable table, Position from, Losses losses) {
    var read = new TopicReader(context.log().admin(), config, bounds, from, losses);
    if (bounds.epochs().equals(checkedEpochs)) {
      read.skipIdle();
    }
    if (isStaged() && from.topicId().isEmpty()) {
      TableRewrite.noteStart(table, context.names().stage(), read.position(0, Map.of()));
    }
    return read;
  }

  private Function<Position, TopicReader> upTo(
      Position end, TableConfig config, TopicBounds bounds) {
    return start ->
        new TopicReader(
            context.log().admin(), config, bounds.upTo(end.offsets()), start, Losses.ignored());
  }

  private Position position(
      TableConfig config, PinnedTable table, ErrorTable errors, Losses losses) {
    try {
      return new ForeignCommits(context, config, table, errors).position(losses, turns(LONG_TURNS));
    } catch (Blocked e) {
      foreignBlock = e;
      version = table.metadata().metadataFileLocation();
      throw e;
    }
  }

  private static void requireKnownOrder(Losses losses) {
    losses.blockUnlessEverAccepted(
        "order",
        "the order of a key's records in two partitions is not known: their timestamps are equal, or the later record has the older one; resuming keeps the row with the later timestamp, or else that of the higher partition, for all keys");
  }

  /// @return whether no work is left
  private boolean maintainIfDue(TableConfig config, PinnedTable table, ErrorTable errors) {
    if (maintenanceFailure.isEmpty()
        ? --roundsUntilMerge > 0
            && table.metadata().currentSchemaId() == maintainedSchemaId
            && table.total("total-data-files") < maintainedFileCount + BACKLOG_FILES
            && roundMs - maintainedMs < erasureWaitMs(config)
        : roundMs - maintainedMs < MAINTENANCE_BACKOFF_MS) {
      return true;
    }
    maintainedMs = roundMs;
    roundsUntilMerge = 0;
    maintainedSchemaId = table.metadata().currentSchemaId();
    maintenanceFailure = "";
    try {
      return maintain(config, table, errors);
    } catch (UncheckedIOException e) {
      missingFiles.observe(e);
      maintenanceFailure = "records are written, but maintenance fails: " + Causes.of(e);
      return true;
    }
  }

  private boolean maintain(TableConfig config, PinnedTable table, ErrorTable errors) {
    boolean sweeps = roundMs - sweptMs > SWEEP_MS;
    boolean more = false;
    for (PinnedTable each :
        errors.table() instanceof PinnedTable second ? List.of(table, second) : List.of(table)) {
      boolean hasKeys =
          Layout.stored(each, config) instanceof Layout layout
              && layout.mode() != Layout.Mode.APPEND;
      long erasedBeforeMs = hasKeys ? roundMs - config.erasureMs() / ERASURE_STEPS : Long.MIN_VALUE;
      var cleanup = new Cleanup(each);
      if ((config.isMaintained() || each.isBuiltIn()) && !verifier.readsFiles()) {
        cleanup.expireSnapshots(config.snapshots(), erasedBeforeMs, roundMs);
      }
      if (!config.isMaintained()) {
        continue;
      }
      if (sweeps) {
        cleanup.deleteOrphans(roundMs);
      }
      more |= merge(new Merges(each, hasKeys ? index : null, erasedBeforeMs));
    }
    sweptMs = sweeps ? roundMs : sweptMs;
    roundsUntilMerge = more ? 0 : ROUNDS_PER_MERGE;
    maintainedFileCount = table.total("total-data-files");
    return !more;
  }

  /// Takes further turns while it is behind the writing, which would otherwise add files faster.
  ///
  /// @return whether work is left
  private boolean merge(Merges merges) {
    boolean isBehind =
        merges.table().total("total-data-files") >= maintainedFileCount + BACKLOG_FILES;
    return merges.run(turns(isBehind ? LONG_TURNS : 1));
  }

  /// Each step of an erasure waits for a round, and for maintenance in it.
  private static long erasureWaitMs(TableConfig config) {
    return config.erasureMs() / (2 * ERASURE_STEPS * ERASURE_STEPS);
  }

  /// The group's offsets feed the lag metrics and the table's hold. Offsets that are not committed
  /// only keep more records.
  private void commitGroup(TableConfig config, TopicBounds bounds, TopicReader read) {
    try {
      List<CommittedOffset> own = read.position(0, Map.of()).committed();
      List<CommittedOffset> held = isStaged() ? tableRewrite.heldOffsets(config, bounds, own) : own;
      Map<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
      for (int i = 0; i < held.size(); i++) {
        offsets.put(new TopicPartition(topic, i), held.get(i));
      }
      context
          .log()
          .admin()
          .<String>apply(
              (one, reply) -> one.groups().commit(TableNames.group(topic), offsets, reply));
    } catch (NotFoundException | UncheckedIOException | ToolFailure e) {
      LOG.warn(
          "the lag and the hold of the table of {} are out of date: {}", topic, e.getMessage());
    }
  }

  private void report(TableConfig config, TableStatus.State state, String reason, String token) {
    reports.report(config, state, reason, token, verifier.result());
  }

  /// A commit with an unknown outcome counts only if its cause is a conflict, and not an outage.
  private static boolean isConflict(Throwable failure) {
    return failure instanceof CommitFailedException
        || failure.getCause() instanceof CommitFailedException
        || failure instanceof AlreadyExistsException
        // The next round logs in again.
        || failure instanceof NotAuthorizedException;
  }

  private static BooleanSupplier turns(int count) {
    long beganNanos = System.nanoTime();
    return () -> System.nanoTime() - beganNanos < count * TURN_NANOS;
  }
}
