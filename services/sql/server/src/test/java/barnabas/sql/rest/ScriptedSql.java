package barnabas.sql.rest;

import barnabas.security.tls.TlsContext;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.service.Answer;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Caller;
import barnabas.sql.service.Cursor;
import barnabas.sql.service.Session;
import barnabas.sql.service.Sql;
import barnabas.sql.service.TestUser;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A fake SQL service for the REST tests, with one user and one query whose results the test
/// supplies.
final class ScriptedSql implements Sql, Cursor, Authenticator {
  final List<InetSocketAddress> peers = new CopyOnWriteArrayList<>();

  /// Results, refusals, and an empty `Optional` for the end.
  final BlockingQueue<Object> script = new LinkedBlockingQueue<>();

  final List<String> executed = new CopyOnWriteArrayList<>();
  final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  volatile @Nullable String password;
  private volatile QueryCounters counters = QueryCounters.NONE;

  void gives(Object... all) {
    script.addAll(List.of(all));
    script.add(Optional.empty());
  }

  @Override
  public List<String> split(String text) {
    return Stream.of(text.split(";", -1)).map(String::strip).filter(it -> !it.isEmpty()).toList();
  }

  @Override
  public Effect effect(String statement, Session session) {
    if (statement.startsWith("SELECT")) {
      return statement.contains("EMIT") ? Effect.PUSH : Effect.PULL;
    }
    return Effect.CHANGE;
  }

  @Override
  public Answer execute(String statement, Session session) {
    Effect effect = effect(statement, session);
    if (statement.contains("missing")) {
      throw SqlRefusal.unknown(SqlRefusal.Missing.OTHER, "It is missing.");
    }
    executed.add(statement);
    counters = QueryCounters.NONE;
    if (statement.contains("IF NOT EXISTS")) {
      return new Answer.Done(
          "stream/`S`/create", "Cannot add stream 'S'.", null, 1, List.of(), true);
    }
    if (statement.contains("doubtful")) {
      String commandId = statement.startsWith("INSERT") ? "" : "stream/`S`/create";
      return new Answer.Done(commandId, "Done", null, 1).with(List.of("Take care."));
    }
    return effect == Effect.CHANGE
        ? new Answer.Done("stream/`S`/create", "Stream created", null, executed.size())
        : new Answer.Rows(
            "q",
            effect,
            columns(statement, session),
            Set.of("ID"),
            statement.contains("FROM events"),
            this);
  }

  @Override
  public List<Field> columns(String query, Session session) {
    return List.of(new Field("ID", SqlType.Simple.INTEGER));
  }

  @Override
  public CompletableFuture<Void> insert(String target, String json, Session session) {
    return CompletableFuture.runAsync(() -> execute(json, session));
  }

  @Override
  public boolean closeQuery(String id, Caller caller) {
    return false;
  }

  @Override
  public Info info() {
    return new Info("1.0", "cluster", "");
  }

  @Override
  public @Nullable List<Result> next(Duration wait) {
    try {
      return switch (script.poll(wait.toMillis(), TimeUnit.MILLISECONDS)) {
        case null -> List.of();
        case Result result -> {
          counters = counters.with(result);
          yield List.of(result);
        }
        case SqlRefusal refusal -> throw refusal;
        default -> null;
      };
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public QueryCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    closed.complete(true);
  }

  @Override
  public @Nullable TlsContext tls() {
    return null;
  }

  @Override
  public boolean needsLogin() {
    return password != null;
  }

  @Override
  public @Nullable Caller login(InetSocketAddress from, String user, String given) {
    peers.add(from);
    return password == null || given.equals(password) ? new TestUser("User:alice") : null;
  }
}
