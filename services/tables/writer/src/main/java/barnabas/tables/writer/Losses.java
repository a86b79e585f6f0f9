package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.tables.files.PinnedTable;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Blocks a table at each difference from its topic, until an operator has accepted that one. A
/// token names one commit of the table and the losses that are accepted after it, so it accepts no
/// other loss and no later one. Owned by one thread.
final class Losses {
  private static final Logger LOG = LoggerFactory.getLogger(Losses.class);
  private static final String PROPERTY = "barnabas.accepted";
  private static final int LASTING_MAX = 100;

  private final String topic;

  /// Null if nothing blocks.
  private final @Nullable String token;

  private final Set<String> logged = new HashSet<>();

  /// Null if nothing blocks.
  private final @Nullable PinnedTable table;

  /// The hashes of the lasting losses that were accepted, the oldest first.
  private final SequencedSet<String> lasting = new LinkedHashSet<>();

  private Losses(String topic, @Nullable String token, @Nullable PinnedTable table) {
    this.table = table;
    if (table != null && table.jsonProperty(PROPERTY, String[].class) instanceof String[] stored) {
      lasting.addAll(List.of(stored));
    }
    this.topic = topic;
    this.token = token;
  }

  /// Those of the table's next commit.
  static Losses after(PinnedTable table, TableConfig config) {
    String commit =
        hash(
            table.table().uuid()
                + " "
                + table.metadata().lastSequenceNumber()
                + " "
                + table.snapshotId());
    return new Losses(
        config.topic(),
        config.resumeToken().startsWith(commit) ? config.resumeToken() : commit,
        table);
  }

  /// For a reader that changes no table.
  static Losses ignored() {
    return new Losses("", null, null);
  }

  boolean isAccepted(String id) {
    return token == null || token.contains("-" + hash(id));
  }

  /// Returns only if the operator has accepted the loss.
  ///
  /// @param id the same in each round that meets this loss
  /// @param reason says what resuming would lose
  /// @throws Blocked otherwise
  void blockUnlessAccepted(String id, String reason) {
    if (token == null) {
      return;
    } else if (!isAccepted(id)) {
      throw new Blocked(reason, token + "-" + hash(id));
    } else if (logged.add(id)) {
      LOG.warn("the table of {} continues by iceberg.resume, although {}", topic, reason);
    }
  }

  /// As [#blockUnlessAccepted], for a loss that recurs with later records. Its acceptance is stored
  /// with the next commit.
  void blockUnlessEverAccepted(String id, String reason) {
    if (!lasting.contains(hash(id))) {
      blockUnlessAccepted(id, reason);
      remember(id);
    }
  }

  private void remember(String id) {
    if (table != null) {
      lasting.add(hash(id));
      if (lasting.size() > LASTING_MAX) {
        lasting.removeFirst();
      }
      table.setWithNextCommit(PROPERTY, lasting);
    }
  }

  private static String hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().substring(0, 8);
  }
}
