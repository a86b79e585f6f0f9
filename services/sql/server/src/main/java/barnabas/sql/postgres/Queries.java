package barnabas.sql.postgres;

import barnabas.sql.expression.Source;
import barnabas.sql.service.Answer;
import barnabas.sql.service.Session;
import barnabas.sql.service.Sql;
import barnabas.sql.service.Task;
import barnabas.sql.type.Field;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a session's read-only statements. Owned by the connection's thread.
///
/// @param process the process id by which the client knows its session
record Queries(Sql sql, Session session, Settings settings, SessionObjects workspace, int process) {

  /// Null for a command without rows, which is not run.
  @Nullable Rows open(Command command) {
    return switch (command) {
      case Command.Show(String name) -> Listings.of(settings, name);
      case Command.OfCatalogue(Term.Select query) ->
          Task.call(session, () -> catalogue().rows(query), Rows::close);
      case Command.Dialect(String statement) when effect(statement) != Sql.Effect.SESSION ->
          Listings.of(sql.execute(statement, session));
      default -> null;
    };
  }

  /// Null for a command without rows.
  @Nullable List<Field> columns(Command command) {
    if (command instanceof Command.OfCatalogue(Term.Select query)) {
      return CatalogueTypes.columns(query);
    } else if (command instanceof Command.Dialect(String statement) && isSelect(statement)) {
      return Rows.shown(sql.columns(statement, session));
    }
    try (Rows rows = open(command)) {
      return rows == null ? null : rows.columns();
    }
  }

  /// Throws if the statement is a SELECT of our dialect that can't be planned.
  void plan(Command command) {
    if (command instanceof Command.Declare declare) {
      plan(Command.of(declare.query()));
    } else if (command instanceof Command.Dialect(String statement) && isSelect(statement)) {
      sql.columns(statement, session);
    }
  }

  /// Runs SET, UNSET, DEFINE or UNDEFINE.
  void changeSession(String statement) {
    if (effect(statement) == Sql.Effect.SESSION) {
      sql.execute(statement, session);
    }
  }

  private boolean isSelect(String statement) {
    Sql.Effect effect = effect(statement);
    return effect == Sql.Effect.PULL || effect == Sql.Effect.PUSH;
  }

  private Sql.Effect effect(String statement) {
    Sql.Effect effect = sql.effect(statement, session);
    return switch (effect) {
      case PULL, PUSH, PRINT, DESCRIBE, SESSION -> effect;
      case CHANGE -> throw PostgresError.readOnly();
    };
  }

  private CatalogueRun catalogue() {
    var catalogue = new Catalogue(settings, workspace.cursorNames(), this::sources);
    return new CatalogueRun(
        catalogue, new CatalogueFunctions(catalogue, settings, sql.info().release(), process));
  }

  /// The sources that the caller may see.
  private List<Source> sources() {
    return Stream.of("SHOW STREAMS", "SHOW TABLES")
        .flatMap(show -> ((Answer.Sources) sql.execute(show, session)).sources().stream())
        .toList();
  }
}
