package barnabas.sql.postgres;

import barnabas.sql.type.Field;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes a session's commands and tracks its transaction state. A transaction provides no
/// isolation; it only bounds the lifetime of cursors and settings. Owned by the connection's
/// thread.
final class Interpreter {
  private static final char IDLE = 'I';
  private static final char OPEN = 'T';
  private static final char FAILED = 'E';

  private final Queries queries;
  private final Settings settings;
  private final SessionObjects workspace;
  private final Sender sender;
  private final Replies replies;
  private char transaction = IDLE;

  Interpreter(
      Queries queries,
      Settings settings,
      SessionObjects workspace,
      Sender sender,
      Replies replies) {
    this.queries = queries;
    this.settings = settings;
    this.workspace = workspace;
    this.sender = sender;
    this.replies = replies;
  }

  /// Throws if the statement is a query that can't be planned.
  void plan(String statement) {
    queries.plan(Command.of(statement));
  }

  /// Null for a command without rows.
  @Nullable List<Field> columns(Command command) {
    return command instanceof Command.Fetch fetch
        ? start(workspace.portal(fetch.name()))
        : queries.columns(command);
  }

  /// Starts the query of a portal, unless that has been done.
  ///
  /// @return its columns; null if it is no query
  @Nullable List<Field> start(Portal portal) {
    if (transaction == FAILED
        && !(portal.command instanceof Command.End
            || portal.command instanceof Command.RollbackToSavepoint
            || portal.command instanceof Command.Empty)) {
      throw new PostgresError(
          "25P02", "The transaction has failed. Statements are ignored until ROLLBACK.");
    } else if (portal.command instanceof Command.Fetch fetch) {
      return portal.columns(cursor(fetch.name()).columns());
    }
    Rows rows = portal.rows();
    if (rows == null) {
      rows = queries.open(portal.command);
      if (rows == null) {
        return null;
      }
      portal.start(rows);
    }
    return portal.columns(rows.columns());
  }

  /// Needs a portal that has been started.
  void execute(Portal portal, long rowsMax) throws IOException {
    Rows rows = portal.rows();
    if (portal.command instanceof Command.Empty) {
      replies.bare(Replies.EMPTY_QUERY);
    } else if (portal.command instanceof Command.Fetch(String name, long count)) {
      replies.complete("FETCH " + send(portal, cursor(name), Math.min(count, rowsMax)));
    } else if (rows == null) {
      replies.complete(perform(portal.command));
    } else {
      long count = send(portal, rows, rowsMax);
      if (count == rowsMax && !rows.hasEnded()) {
        replies.bare(Replies.PORTAL_SUSPENDED);
      } else {
        replies.complete(portal.command instanceof Command.Show ? "SHOW" : "SELECT " + count);
      }
    }
  }

  /// A statement has failed.
  void fail() {
    if (transaction == IDLE) {
      end(false);
    } else {
      transaction = FAILED;
    }
  }

  /// Ends the transaction that statements outside of BEGIN and COMMIT have.
  ///
  /// @return the letter for ReadyForQuery
  char settle() {
    if (transaction == IDLE) {
      end(true);
    }
    return transaction;
  }

  private long send(Portal portal, Rows rows, long rowsMax) throws IOException {
    return sender.send(rows, portal.columns(rows.columns()), portal.formats, rowsMax);
  }

  private Rows cursor(String name) {
    Rows rows = workspace.portal(name).rows();
    if (rows == null) {
      throw new PostgresError("24000", "The cursor \"" + name + "\" has no rows.");
    }
    return rows;
  }

  /// @return the tag for CommandComplete
  private String perform(Command command) throws IOException {
    return switch (command) {
      case Command.Ignored(String tag) -> tag;
      case Command.Begin _ -> enter("BEGIN");
      case Command.RollbackToSavepoint _ -> {
        requireTransaction("ROLLBACK TO");
        yield enter("ROLLBACK");
      }
      case Command.End(boolean commit) -> end(commit && transaction != FAILED);
      case Command.Set set -> set(set);
      case Command.ResetAll _ -> {
        settings.reset();
        yield "RESET";
      }
      case Command.DiscardAll _ -> discard();
      case Command.Deallocate it -> deallocate(it.name());
      case Command.Declare declare -> declare(declare);
      case Command.Move(Command.Fetch(String name, long count)) ->
          "MOVE " + sender.skip(cursor(name), count);
      case Command.Close it -> close(it.name());
      case Command.Dialect(String statement) -> {
        queries.changeSession(statement);
        yield "SET";
      }
      case Command.Empty _, Command.Fetch _, Command.Show _, Command.OfCatalogue _ ->
          throw new IllegalStateException("not started: " + command);
    };
  }

  private String enter(String tag) {
    transaction = OPEN;
    return tag;
  }

  private String end(boolean commit) {
    transaction = IDLE;
    workspace.closeAll(false);
    settings.endTransaction(commit);
    return commit ? "COMMIT" : "ROLLBACK";
  }

  private String set(Command.Set set) throws IOException {
    if (!settings.set(set.name(), set.value(), set.local())) {
      replies.warning(set.name() + " can't be changed, and stays " + settings.value(set.name()));
    }
    return set.tag();
  }

  private String discard() {
    workspace.closeAll(true);
    workspace.deallocateAll();
    settings.reset();
    queries.session().properties().clear();
    queries.session().variables().clear();
    return "DISCARD ALL";
  }

  private String deallocate(@Nullable String name) {
    if (name == null) {
      workspace.deallocateAll();
      return "DEALLOCATE ALL";
    }
    workspace.statement(name);
    workspace.deallocate(name);
    return "DEALLOCATE";
  }

  private String declare(Command.Declare declare) {
    if (!declare.hold()) {
      requireTransaction("DECLARE CURSOR");
    }
    var portal = new Portal(Command.of(declare.query()), Formats.TEXT, null, declare.hold());
    workspace.open(declare.name(), portal);
    try {
      start(portal);
    } finally {
      if (portal.rows() == null) {
        workspace.close(declare.name());
      }
    }
    return "DECLARE CURSOR";
  }

  private String close(@Nullable String name) {
    if (name == null) {
      workspace.closeAll(true);
      return "CLOSE CURSOR ALL";
    }
    workspace.portal(name);
    workspace.close(name);
    return "CLOSE CURSOR";
  }

  private void requireTransaction(String what) {
    if (transaction == IDLE) {
      throw new PostgresError("25P01", what + " needs a transaction.");
    }
  }
}
