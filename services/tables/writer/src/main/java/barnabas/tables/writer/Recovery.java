package barnabas.tables.writer;

import static java.util.stream.Collectors.joining;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.WriterOptions;
import barnabas.tables.files.Cleanup;
import barnabas.tables.files.PinnedTable;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Blocks a table after a recovery of the cluster or a take-over of the warehouse, and says how it
/// can go on. The cluster may then be older than the warehouse, whose last owner has deleted files
/// and added rows. Owned by the thread of its table's current round.
///
/// The warehouse's newer metadata files are not adopted: nothing shows which of them were
/// committed, and their rows may be of records that the topic has lost.
final class Recovery {
  private final WriterContext context;

  /// The recoveries that the table is known to have accepted.
  private String accepted = "";

  /// The last block, whose comparison is costly, and the state for which it holds.
  private @Nullable Blocked block;

  private List<Object> blockedState = List.of();

  Recovery(WriterContext context) {
    this.context = context;
  }

  /// Returns when the topic's tables may be written.
  ///
  /// @throws Blocked until the operator has accepted that
  void requireAccepted(TableConfig config, TopicBounds bounds, BooleanSupplier hasTime) {
    if (accepted.equals(config.recoveries())) {
      return;
    }
    String topic = config.topic();
    String version = context.catalog().version(context.names().rows(topic));
    if (block != null && blockedState.equals(List.of(version, config))) {
      throw block;
    }
    block = null;
    blockedState = List.of(version, config);
    PinnedTable table = context.catalog().load(context.names().rows(topic), topic);
    if (table != null && !recoveries(table).equals(config.recoveries())) {
      resume(config, bounds, table, hasTime);
    }
    accepted = config.recoveries();
  }

  /// Notes the cluster's recoveries in a table that is new, or has accepted them.
  static void note(TableConfig config, PinnedTable table) {
    if (!recoveries(table).equals(config.recoveries())) {
      table.table().updateProperties().set(WriterOptions.RECOVERIES, config.recoveries()).commit();
    }
  }

  private void resume(
      TableConfig config, TopicBounds bounds, PinnedTable table, BooleanSupplier hasTime) {
    PinnedTable errors =
        context.catalog().load(context.names().errors(config.topic()), config.topic());
    List<PinnedTable> both = errors == null ? List.of(table) : List.of(table, errors);
    String token = "recovery-" + config.recoveries();
    if (!config.resumeToken().equals(token)) {
      block =
          new Blocked(
              "the cluster was recovered, or has taken over the warehouse, or the folder barnabas-owner there was emptied, so its catalog may be outdated"
                  + differences(config, table, errors, hasTime)
                  + laterRows(config.topic(), bounds, both),
              token);
      throw block;
    }
    if (!laterRows(config.topic(), bounds, both).isEmpty()) {
      both.forEach(each -> new Cleanup(each).keepOrphansBefore(System.currentTimeMillis()));
    }
    both.stream()
        .filter(PinnedTable::isBuiltIn)
        .forEach(each -> new Cleanup(each).forgetIncompleteHistory());
    note(config, table);
  }

  /// Names the rows that the table lacks after a resume.
  private static String laterRows(String topic, TopicBounds bounds, List<PinnedTable> both) {
    PinnedTable table = both.getFirst();
    if (!(table.laterState() instanceof PinnedTable.LaterState later)
        || later.position().equals(table.lastPosition())) {
      return "";
    }
    return "; the warehouse has a later state of the table, %s%s. A resume writes only the topic's records again, and leaves the files of the other rows in %s"
        .formatted(
            later.file(),
            counts(topic, Position.parse(table.position()), later.position(), bounds),
            both.stream().map(each -> each.table().location()).collect(joining(" and ")));
  }

  /// The topic may have other records at an offset by now, so its loss is a minimum. Empty if the
  /// later position is of a later release or of another topic.
  private static String counts(
      String topic, Position own, String laterPosition, TopicBounds bounds) {
    Position later;
    try {
      later = Position.parse(laterPosition);
    } catch (ToolFailure | UncheckedIOException _) {
      return "";
    }
    if (!own.topicId().isEmpty() && !own.topicId().equals(later.topicId())) {
      return "";
    }
    long more = 0;
    long lacking = 0;
    for (int partition = 0; partition < later.offsets().size(); partition++) {
      long from = partition < own.offsets().size() ? own.offsets().get(partition) : 0;
      long to = later.offsets().get(partition);
      more += Math.max(0, to - from);
      lacking +=
          Math.max(0, to - Math.max(from, bounds.endOrMax(new TopicPartition(topic, partition))));
    }
    return ", with the rows of %d more offsets, of which the topic lacks at least %d"
        .formatted(more, lacking);
  }

  /// A disk from an earlier time gives the same leader epochs to other records, so no fetch notices
  /// that a table in another catalog has the lost ones.
  private String differences(
      TableConfig config,
      PinnedTable table,
      @Nullable PinnedTable errors,
      BooleanSupplier hasTime) {
    Position position = Position.parse(table.position());
    String unknown =
        "; its rows may differ from the topic, which './barnabas tables verify %s' tells"
            .formatted(config.topic());
    try (var comparison = new Comparison(context, config, table, errors, position, "recovery")) {
      TableStatus.Verification result = comparison.advance("", hasTime);
      if (result == null) {
        return unknown;
      }
      return result.differences() == 0
          ? ""
          : "; %d records differ from their rows, such as %s, and resuming keeps the rows as they are"
              .formatted(result.differences(), result.examples().getFirst());
    } catch (ToolFailure _) {
      return unknown;
    }
  }

  private static String recoveries(PinnedTable table) {
    return table.metadata().property(WriterOptions.RECOVERIES, "0");
  }
}
