package barnabas.sql.postgres;

import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Format;
import barnabas.sql.service.Answer;
import barnabas.sql.service.Caller;
import barnabas.sql.service.Cursor;
import barnabas.sql.service.Session;
import barnabas.sql.service.Sql;
import barnabas.sql.service.TestUser;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A fake SQL service for the protocol tests, with a stream and a table. Every query returns the
/// rows 1 and 2, a problem, and 3. A query with EMIT then stays open without further rows.
final class ScriptedSql implements Sql {
  static final Caller USER = new TestUser("User:ann");
  private static final List<Field> COLUMNS = List.of(new Field("N", Simple.INTEGER));

  final List<String> executed = new CopyOnWriteArrayList<>();

  /// A permit for each cursor that was closed.
  final Semaphore closed = new Semaphore(0);

  @Override
  public List<String> split(String script) {
    return List.of(script);
  }

  @Override
  public Effect effect(String statement, Session session) {
    return switch (statement.split(" ", -1)[0]) {
      case "SHOW" -> Effect.DESCRIBE;
      case "TERMINATE" -> Effect.CHANGE;
      default -> statement.contains("EMIT") ? Effect.PUSH : Effect.PULL;
    };
  }

  @Override
  public Answer execute(String statement, Session session) {
    if (statement.equals("SHOW STREAMS")) {
      return new Answer.Sources(false, List.of(source("ORDERS", new SqlType.Decimal(10, 2))));
    } else if (statement.equals("SHOW TABLES")) {
      return new Answer.Sources(true, List.of(source("Mixed", new SqlType.ArrayOf(Simple.DATE))));
    }
    executed.add(statement);
    Effect effect = effect(statement, session);
    return new Answer.Rows(
        "q",
        effect,
        columns(statement, session),
        Set.of(),
        false,
        new Numbers(effect == Effect.PUSH));
  }

  @Override
  public List<Field> columns(String query, Session session) {
    if (query.contains("nowhere")) {
      throw SqlRefusal.unknown(SqlRefusal.Missing.RELATION, "There is no stream NOWHERE.");
    } else if (query.matches(".*n > +'.*")) {
      throw SqlRefusal.invalid("An INTEGER can't be compared with a STRING.");
    }
    return COLUMNS;
  }

  @Override
  public CompletableFuture<Void> insert(String target, String json, Session session) {
    throw new AssertionError("nothing is written");
  }

  @Override
  public boolean closeQuery(String id, Caller caller) {
    return false;
  }

  @Override
  public Info info() {
    return new Info("1.2", "cluster", "");
  }

  private static Source source(String name, SqlType type) {
    var json = new Format("JSON", ',', true);
    List<Source.Column> columns =
        List.of(
            new Source.Column("ID", Simple.BIGINT, Source.Place.KEY, null),
            new Source.Column("WORTH", type, Source.Place.VALUE, null));
    return new Source(
        name, false, columns, "topic", json, json, null, null, false, null, Language.NEWEST);
  }

  private final class Numbers implements Cursor {
    private final boolean endless;
    private boolean given;

    Numbers(boolean endless) {
      this.endless = endless;
    }

    @Override
    public @Nullable List<Result> next(Duration wait) {
      if (!given) {
        given = true;
        var problem = new Result.Problem(Result.Problem.Kind.UNREADABLE, "t", 0, 7, "no JSON");
        return List.of(row(1), row(2), problem, row(3));
      } else if (endless) {
        LockSupport.parkNanos(wait.toNanos());
        return List.of();
      }
      return null;
    }

    @Override
    public QueryCounters counters() {
      return QueryCounters.NONE;
    }

    @Override
    public void close() {
      closed.release();
    }

    private static Result row(Object number) {
      return new Result.Row(Arrays.asList(number), false);
    }
  }
}
