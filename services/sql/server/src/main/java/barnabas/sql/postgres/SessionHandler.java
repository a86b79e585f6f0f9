package barnabas.sql.postgres;

import barnabas.sql.service.Session;
import barnabas.sql.service.Sql;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Handles a session's messages after authentication, following the chapter "Message Flow" of
/// PostgreSQL's manual. Owned by the connection's thread, except for [#cancel].
final class SessionHandler implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = Prepared.LETTERS_MAX;

  private final PostgresConnection wire;
  private final Replies replies;
  private final Login.Key key;
  private final Settings settings;
  private final SessionObjects workspace = new SessionObjects();
  private final Sender sender;
  private final Interpreter interpreter;
  private final Map<String, String> reported = new HashMap<>();

  /// After an error of the extended protocol, all up to the next Sync is passed over.
  private boolean skipping;

  private boolean idle;

  SessionHandler(PostgresConnection wire, Sql sql, Login.Admitted login, Login.Key key) {
    this.wire = wire;
    this.replies = wire.replies();
    this.key = key;
    this.settings = new Settings(login.user(), login.options());
    this.sender = new Sender(wire, settings);
    var queries =
        new Queries(
            sql,
            new Session(login.caller(), sender::checkCancelled),
            settings,
            workspace,
            key.process());
    this.interpreter = new Interpreter(queries, settings, workspace, sender, replies);
  }

  /// Returns when the client terminates the session.
  void run() throws IOException {
    replies.authenticated();
    replies.key(key);
    ready();
    for (char type = wire.type(); type != 'X'; type = wire.type()) {
      if ("QPBDECHS".indexOf(type) < 0) {
        throw new PostgresError(
            PostgresError.PROTOCOL, "Messages of the type '" + type + "' are not supported.");
      }
      PostgresConnection.Body body = wire.body(MESSAGE_BYTES_MAX);
      if (idle) {
        idle = false;
        sender.forgetCancel();
      }
      if (type == 'S') {
        skipping = false;
        ready();
      } else if (!skipping) {
        answer(type, body);
      }
    }
  }

  /// Ends the statement that runs, if one does. Any thread may call it.
  void cancel() {
    sender.cancel();
  }

  @Override
  public void close() {
    workspace.closeAll(true);
  }

  private void answer(char type, PostgresConnection.Body body) throws IOException {
    sender.beginStatement();
    try {
      switch (type) {
        case 'Q' -> query(body.string());
        case 'P' -> parse(body);
        case 'B' -> bind(body);
        case 'D' -> describe(isOfStatement(body), body.string());
        case 'E' -> execute(workspace.portal(body.string()), body.integer());
        case 'C' -> release(isOfStatement(body), body.string());
        default -> replies.flush();
      }
    } catch (PostgresError | SqlRefusal | BufferUnderflowException e) {
      replies.error("ERROR", PostgresError.of(e));
      replies.flush();
      interpreter.fail();
      skipping = type != 'Q';
    }
    if (type == 'Q') {
      ready();
    }
  }

  private void query(String script) throws IOException {
    List<String> statements = Token.statements(script);
    if (statements.isEmpty()) {
      replies.bare(Replies.EMPTY_QUERY);
    }
    for (String statement : statements) {
      sender.beginStatement();
      Command command = Command.of(new Prepared(statement, List.of(), Set.of()).bound(List.of()));
      try (var portal = new Portal(command, Formats.TEXT, null, false)) {
        List<Field> columns = interpreter.start(portal);
        if (columns != null) {
          replies.columns(columns, Formats.TEXT);
        }
        interpreter.execute(portal, Long.MAX_VALUE);
      }
    }
  }

  private void parse(PostgresConnection.Body body) throws IOException {
    String name = body.string();
    String text = body.string();
    List<Integer> oids = new ArrayList<>();
    for (int left = body.count(); left > 0; left--) {
      oids.add(body.integer());
    }
    workspace.prepare(name, Prepared.of(text, oids).inferred(interpreter::plan));
    replies.bare(Replies.PARSE_COMPLETE);
  }

  private void bind(PostgresConnection.Body body) throws IOException {
    String portalName = body.string();
    String name = body.string();
    Prepared statement = workspace.statement(name);
    Formats formats = Formats.read(body);
    int count = body.count();
    formats.require(count);
    if (count != statement.oids().size()) {
      throw new PostgresError(
          PostgresError.PROTOCOL,
          "Bind has %d parameters, but the statement needs %d."
              .formatted(count, statement.oids().size()));
    }
    List<String> literals = new ArrayList<>();
    int letters = 0;
    for (int i = 0; i < count; i++) {
      int length = body.integer();
      literals.add(
          statement.literal(i, length == -1 ? null : body.bytes(length), formats.isBinary(i)));
      letters += literals.getLast().length();
      Prepared.requireBounded(letters);
    }
    Command command = Command.of(statement.bound(literals));
    workspace.open(
        portalName, new Portal(command, Formats.read(body), workspace.promised(name), false));
    replies.bare(Replies.BIND_COMPLETE);
  }

  private void describe(boolean ofStatement, String name) throws IOException {
    if (ofStatement) {
      Prepared statement = workspace.statement(name);
      List<Field> columns = interpreter.columns(Command.of(statement.sample()));
      if (columns != null) {
        workspace.promise(name, columns);
      }
      replies.parameters(statement.described());
      replies.columns(columns, Formats.TEXT);
    } else {
      Portal portal = workspace.portal(name);
      replies.columns(interpreter.start(portal), portal.formats);
    }
  }

  private void execute(Portal portal, int rowsMax) throws IOException {
    interpreter.start(portal);
    interpreter.execute(portal, rowsMax > 0 ? rowsMax : Long.MAX_VALUE);
  }

  private void release(boolean ofStatement, String name) throws IOException {
    if (ofStatement) {
      workspace.deallocate(name);
    } else {
      workspace.close(name);
    }
    replies.bare(Replies.CLOSE_COMPLETE);
  }

  private void ready() throws IOException {
    char status = interpreter.settle();
    for (String name : Settings.REPORTED) {
      String value = settings.value(name);
      if (!value.equals(reported.put(name, value))) {
        replies.setting(name, value);
      }
    }
    idle = true;
    replies.ready(status);
  }

  private static boolean isOfStatement(PostgresConnection.Body body) {
    char kind = body.letter();
    if (kind != 'S' && kind != 'P') {
      throw new PostgresError(
          PostgresError.PROTOCOL, "'" + kind + "' is neither a statement nor a portal.");
    }
    return kind == 'S';
  }
}
