package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CommittedOffset;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.CatalogLog.Entry;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.files.PinnedTable;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a table again from its topic (docs/format/tables.md). The rounds write a staged table and
/// its error table under hidden names. When these have caught up, the staged entry is sealed, and
/// any writer then points the public entries at them. All state is in the catalog, so the steps
/// continue after a crash.
///
/// A token begins with the id of the folder whose table is replaced. So it has no effect once that
/// is done, also not on a writer that learns of it late. Owned by the thread of its table's round.
final class TableRewrite {
  private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);

  /// Ends the location of a staged entry that no round may change any more.
  private static final String SEAL = "#sealed";

  /// For each partition, the offset at which a staged table has begun.
  private static final String STARTS = "barnabas.starts";

  /// The token of the rewrite that has made a table.
  private static final String TOKEN = "barnabas.rewrite";

  private static final int ID_CHARS = 36;
  private static final int STEPS_MAX = 20;

  private final WriterContext context;
  private final String topic;

  /// The last block for counted rows, which are costly to count again.
  private @Nullable Blocked block;

  /// Saves each round of a staged table the loading of the old one.
  private @Nullable OldTable old;

  /// @param version its metadata file
  private record OldTable(String version, Position position) {}

  /// @param location the entry's next one; empty to remove it
  private record Step(Entry entry, String location) {}

  /// @param context with the public names
  TableRewrite(WriterContext context, String topic) {
    this.context = context;
    this.topic = topic;
  }

  /// A token for the topic's current table.
  static String newToken(WriterContext context, String topic) {
    if (!context.catalog().isBuiltIn()) {
      throw new ToolFailure(
          "only the built-in catalog can replace a table in one step; drop %s and %s in their catalog, and the writer starts them again from the topic"
              .formatted(context.names().rows(topic), context.names().errors(topic)));
    }
    String id = folderId(context.catalog().version(context.names().rows(topic)));
    if (id.isEmpty()) {
      throw new ToolFailure("the catalog has no table of " + topic);
    }
    return id + "-" + UUID.randomUUID().toString().substring(0, 8);
  }

  /// The value of `iceberg.resume` that accepts the dropped rows of one rewrite.
  static String lossToken(String token) {
    return "rewrite-" + token;
  }

  /// Completes a sealed rewrite, and removes the staged tables of other ones from the catalog.
  ///
  /// @return the names of the tables that the next round writes
  TableNames settle(TableConfig config) {
    TableNames names = context.names();
    if (!context.catalog().isBuiltIn()) {
      return names;
    }
    for (int steps = 0; advance(config); steps++) {
      if (steps == STEPS_MAX) {
        throw conflict();
      }
    }
    String token = config.rewriteToken();
    return replaces(token, log().entry(names.rows(topic))) ? names.staged(token) : names;
  }

  /// Changes one entry of the catalog.
  ///
  /// @return false if there was nothing to change
  boolean advance(TableConfig config) {
    Step step;
    // The other tables' rounds must not read on while this decides.
    synchronized (log()) {
      step = decide(config.rewriteToken());
    }
    if (step != null) {
      log().noteFolder(step.entry);
      replace(step.entry, step.location);
      LOG.info(
          "in a rewrite, {} changes from '{}' to '{}'",
          step.entry.name(),
          step.entry.folder(),
          CatalogLog.folderOf(step.location));
    }
    return step != null;
  }

  /// Checks, after both were loaded, that a table and its error table belong together.
  void requireSettled(TableNames names, @Nullable PinnedTable errors) {
    if (context.catalog().isBuiltIn()
        && (stagedEntries().stream().anyMatch(TableRewrite::isSealed)
            || (errors != null
                ? !log().entry(names.errors(topic)).folder().equals(errors.table().location())
                : !log().entry(names.errors(topic)).location().isEmpty()))) {
      throw conflict();
    }
  }

  /// Before the first commit of a staged table.
  static void noteStart(PinnedTable staged, String token, Position start) {
    staged.setWithNextCommit(STARTS, start.offsets());
    staged.setWithNextCommit(TOKEN, token);
  }

  /// Null unless a rewrite has made the table.
  static @Nullable String tokenOf(PinnedTable table) {
    return table.jsonProperty(TOKEN, String.class);
  }

  /// The mode of the table that readers see, as a value of `iceberg.mode`. Empty before its first
  /// record. The last report tells it if the table's files are unreadable.
  static String currentMode(WriterContext context, String topic) {
    String mode;
    try {
      PinnedTable table = context.catalog().load(context.names().rows(topic), topic);
      mode = table == null ? "" : table.metadata().property(Layout.MODE, "");
    } catch (NotFoundException | UncheckedIOException | ToolFailure _) {
      mode =
          context
              .log()
              .statuses()
              .getOrDefault(topic, TableStatus.starting(topic))
              .contents()
              .mode();
    }
    return mode.equals("changes") ? "upsert" : mode;
  }

  /// For each partition, the lower of a staged table's offset and the old table's. Retention has to
  /// wait for both, since the old table continues if the rewrite is cancelled. While the old table
  /// is unreadable, its offsets are unknown, so all records are held.
  List<CommittedOffset> heldOffsets(
      TableConfig config, TopicBounds bounds, List<CommittedOffset> staged) {
    String name = context.names().rows(topic);
    try {
      if (old == null || !old.version.equals(context.catalog().version(name))) {
        PinnedTable table = context.catalog().load(name, topic);
        if (table == null) {
          return staged;
        }
        old =
            new OldTable(table.metadata().metadataFileLocation(), Position.parse(table.position()));
      }
    } catch (NotFoundException | UncheckedIOException | ToolFailure e) {
      LOG.debug("the old table of {} is unreadable, so all records are held", topic, e);
      return bounds.startOffsets().stream().map(CommittedOffset::of).toList();
    }
    List<CommittedOffset> offsets =
        new TopicReader(log().admin(), config, bounds, old.position, Losses.ignored())
            .position(0, Map.of())
            .committed();
    return IntStream.range(0, staged.size())
        .mapToObj(i -> lower(staged.get(i), offsets.get(i)))
        .toList();
  }

  /// Ends the writing of a staged table that has caught up. The next [#settle] publishes it.
  ///
  /// @throws Blocked until the operator has accepted the rows that are dropped
  void seal(
      TableConfig config, TopicBounds bounds, PinnedTable staged, @Nullable PinnedTable errors) {
    String token = config.rewriteToken();
    if (config.resumeToken().equals(lossToken(token))) {
      // No accepted loss lets a table with a missing or damaged file replace the old one.
      staged.forEachSource(_ -> {});
      if (errors != null) {
        errors.forEachSource(_ -> {});
      }
    } else {
      requireNoLoss(config, bounds, staged, errors);
    }
    Entry entry = log().catchUp().entry(context.names().staged(token).rows(topic));
    if (!entry.location().equals(staged.metadata().metadataFileLocation())) {
      throw conflict();
    }
    replace(entry, entry.location() + SEAL);
  }

  /// A hold is at its offset, or at the end of its epoch if that is lower. So the lower offset with
  /// the earlier epoch holds what both do, also if the table that is ahead has read lost records.
  private static CommittedOffset lower(CommittedOffset one, CommittedOffset other) {
    int epoch =
        IntStream.of(one.leaderEpoch(), other.leaderEpoch())
            .filter(each -> each >= 0)
            .min()
            .orElse(-1);
    return new CommittedOffset(Math.min(one.offset(), other.offset()), epoch, "");
  }

  private void requireNoLoss(
      TableConfig config, TopicBounds bounds, PinnedTable staged, @Nullable PinnedTable errors) {
    String token = lossToken(config.rewriteToken());
    if (block != null && block.token().equals(token)) {
      throw block;
    }
    List<Long> starts = List.of(requireNonNull(staged.jsonProperty(STARTS, Long[].class)));
    DroppedRows.Loss loss =
        new DroppedRows(context, config, bounds, starts).compare(staged, errors);
    if (!loss.text().isEmpty()) {
      var found = new Blocked("the rewritten table is ready, but lacks " + loss.text(), token);
      block = loss.isCounted() ? found : null;
      throw found;
    }
  }

  private @Nullable Step decide(String token) {
    for (Entry staged : stagedEntries()) {
      String stage = TableNames.stageOf(staged.name());
      Entry stagedRows = log().entry(context.names().staged(stage).rows(topic));
      if (isSealed(stagedRows)) {
        return publish(stagedRows, stage);
      } else if (!stage.equals(token)
          || !replaces(token, log().entry(context.names().rows(topic)))
          // An error table that is left without its rows is never continued.
          || stagedRows.location().isEmpty()) {
        return new Step(stagedRows.location().isEmpty() ? staged : stagedRows, "");
      }
    }
    return null;
  }

  /// No round runs while the seal exists, so the public entries stay as these steps leave them.
  private Step publish(Entry sealed, String token) {
    Entry stagedErrors = log().entry(context.names().staged(token).errors(topic));
    Entry rows = log().entry(context.names().rows(topic));
    Entry errors = log().entry(context.names().errors(topic));
    String location = sealed.location().replace(SEAL, "");
    String errorsLocation = stagedErrors.location().replace(SEAL, "");
    if (!errorsLocation.isEmpty() && !isSealed(stagedErrors)) {
      return new Step(stagedErrors, errorsLocation + SEAL);
    } else if (replaces(token, rows)) {
      // The rows go first: once they are replaced, no commit to the old table can add errors.
      return new Step(rows, location);
    } else if (rows.location().equals(location) && !errors.location().equals(errorsLocation)) {
      return new Step(errors, errorsLocation);
    }
    return new Step(sealed, "");
  }

  private List<Entry> stagedEntries() {
    return log().catchUp().tables().stream()
        .filter(each -> each.topic().equals(topic) && !TableNames.stageOf(each.name()).isEmpty())
        .toList();
  }

  private void replace(Entry entry, String location) {
    if (log().replace(entry, entry.next(topic, location)) != CatalogLog.Outcome.REPLACED) {
      throw conflict();
    }
  }

  private CatalogLog log() {
    return context.log();
  }

  private static boolean replaces(String token, Entry table) {
    String id = folderId(table.location());
    return !id.isEmpty() && token.startsWith(id) && token.matches("[\\w-]{1,100}");
  }

  private static boolean isSealed(Entry entry) {
    return entry.location().endsWith(SEAL);
  }

  private static String folderId(String metadataFile) {
    String folder = CatalogLog.folderOf(metadataFile);
    return folder.substring(Math.max(0, folder.length() - ID_CHARS));
  }

  private static CommitFailedException conflict() {
    return new CommitFailedException("another writer has changed the table's entries");
  }
}
