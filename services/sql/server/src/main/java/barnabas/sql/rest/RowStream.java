package barnabas.sql.rest;

import static barnabas.sql.rest.JsonTrees.object;

import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.format.Json;
import barnabas.sql.service.Answer;
import barnabas.sql.service.Caller;
import barnabas.sql.service.Session;
import barnabas.sql.service.Sql;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Streams the response to `/query` or `/query-stream`. Owned by the request's thread.
final class RowStream {
  /// How often an idle query checks that its client is still connected, and how long a pull query
  /// buffers rows in order to send them in one write.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /// An error of a pull query within this time, before its first row, still gets its HTTP status.
  private static final Duration FIRST_ROW_WAIT = Duration.ofSeconds(3);

  private static final Pattern LIMIT = Pattern.compile("(?i)\\bLIMIT\\s+(\\d{1,18})\\s*$");
  private static final DateTimeFormatter ROWTIME =
      DateTimeFormatter.ofPattern("uuuu/MM/dd HH:mm:ss.SSS X").withZone(ZoneOffset.UTC);

  private final SqlExchange exchange;
  private final String statement;
  private final Answer.Rows rows;
  private final ResponseFormat form;
  private final boolean text;
  private final boolean endless;
  private final boolean problems;
  private final JsonItemWriter items;
  private long rowCount;

  private RowStream(SqlExchange exchange, String statement, Answer.Rows rows, ResponseFormat form)
      throws IOException {
    this.exchange = exchange;
    this.statement = statement;
    this.rows = rows;
    this.text = rows.effect() == Sql.Effect.PRINT && !exchange.isShell();
    this.form = text ? ResponseFormat.DELIMITED : form;
    this.endless = rows.effect() != Sql.Effect.PULL;
    this.problems = exchange.wantsProblems();
    this.items = new JsonItemWriter(exchange, style(exchange, this.form, endless));
    exchange.contentType(form.contentType());
  }

  /// @param field of the request, which has the statement
  static void serve(Sql sql, SqlExchange exchange, Caller caller, String field, ResponseFormat form)
      throws IOException {
    Arguments arguments = Arguments.of(exchange.body(), caller);
    List<String> statements = Statements.split(sql, arguments.required(field));
    String statement = statements.getLast();
    try {
      prepare(sql, statements, arguments.session(), form);
      var rows = (Answer.Rows) sql.execute(statement, arguments.session());
      try (var _ = rows.cursor()) {
        new RowStream(exchange, statement, rows, form).send();
      }
    } catch (SqlRefusal refusal) {
      throw HttpRefusal.of(refusal, statement + ";", List.of());
    }
  }

  /// Runs the SET and DEFINE in front, and makes sure that one query follows.
  private static void prepare(
      Sql sql, List<String> statements, Session session, ResponseFormat form) {
    for (String before : statements.subList(0, statements.size() - 1)) {
      if (sql.effect(before, session) != Sql.Effect.SESSION) {
        throw SqlRefusal.invalid(
            "A request may contain one query, preceded only by SET or DEFINE.");
      }
      sql.execute(before, session);
    }
    switch (sql.effect(statements.getLast(), session)) {
      case PULL, PUSH -> {}
      case PRINT -> {
        if (form == ResponseFormat.JSON) {
          throw new HttpRefusal(
              406,
              "PRINT supports only the content type " + ResponseFormat.DELIMITED.contentType());
        }
      }
      case DESCRIBE, SESSION, CHANGE ->
          throw SqlRefusal.invalid("Only SELECT and PRINT run here. Send the rest to '/ksql'.");
    }
  }

  private static JsonItemWriter.Style style(
      SqlExchange exchange, ResponseFormat form, boolean endless) {
    return switch (form) {
      case V1 -> endless ? JsonItemWriter.Style.OPEN_ARRAY : JsonItemWriter.Style.ARRAY;
      case JSON -> JsonItemWriter.Style.ARRAY;
      case DELIMITED ->
          exchange.isHttp2() && exchange.accepted(ResponseFormat.JSON) == ResponseFormat.DELIMITED
              ? JsonItemWriter.Style.FRAMES
              : JsonItemWriter.Style.LINES;
    };
  }

  private void send() throws IOException {
    if (!text) {
      items.addTree(header());
    }
    Object last;
    try {
      copy();
      last =
          form == ResponseFormat.V1 && (endless || rows.ofStream() || hasUnreportedProblems())
              ? finalMessage()
              : null;
    } catch (SqlRefusal refusal) {
      if (!exchange.isBegun()) {
        throw refusal;
      }

      last =
          form == ResponseFormat.V1
              ? object("errorMessage", HttpRefusal.of(refusal).body())
              : HttpRefusal.of(refusal).body();
    }
    if (problems) {
      items.addTree(object("tally", Descriptions.counters(rows.cursor().counters())));
    } else if (hasUnreportedProblems()) {
      exchange.warn(problemCounts());
    }
    if (last == null) {
      items.end();
    } else {
      items.addLast(last);
    }
  }

  private void copy() throws IOException {
    long lookedNanos = System.nanoTime();
    while (true) {
      if (endless) {
        items.flush();
      }
      List<Result> results = rows.cursor().next(POLL_INTERVAL);
      if (results == null) {
        return;
      }
      for (Result result : results) {
        add(result);
      }
      if (System.nanoTime() - lookedNanos
          >= (endless || rowCount > 0 || exchange.isBegun() ? POLL_INTERVAL : FIRST_ROW_WAIT)
              .toNanos()) {
        lookedNanos = System.nanoTime();
        items.flush();
        if (exchange.isGone()) {
          throw new EOFException("the client has disconnected");
        }
      }
    }
  }

  private void add(Result result) throws IOException {
    if (result instanceof Result.Row row) {
      rowCount++;
      if (text) {
        items.add(out -> print(out, row.values()));
      } else if (form == ResponseFormat.V1 || !row.tombstone() || exchange.isShell()) {
        items.add(out -> write(out, row));
      }
    } else if (result instanceof Result.Problem problem && problems) {
      items.addTree(object("problem", Descriptions.problem(problem)));
    }
  }

  private void write(JsonGenerator out, Result.Row row) throws IOException {
    boolean wrapped = form == ResponseFormat.V1 || row.tombstone();
    if (wrapped) {
      out.writeStartObject();
      out.writeObjectFieldStart("row");
      out.writeFieldName("columns");
    }
    out.writeStartArray();
    for (int i = 0; i < rows.columns().size(); i++) {
      Json.write(out, row.values().get(i), rows.columns().get(i).type());
    }
    out.writeEndArray();
    if (row.tombstone()) {
      out.writeBooleanField("tombstone", true);
    }
    if (wrapped) {
      out.writeEndObject();
      out.writeEndObject();
    }
  }

  private Object header() {
    List<Field> columns = rows.columns();
    if (form == ResponseFormat.V1) {
      String schema =
          columns.stream()
              .map(
                  each ->
                      each
                          + (!endless && !rows.ofStream() && rows.keys().contains(each.name())
                              ? " KEY"
                              : ""))
              .collect(Collectors.joining(", "));
      return object("header", object("queryId", rows.queryId(), "schema", schema));
    }
    var header = object("queryId", endless ? rows.queryId() : null);
    header.put("columnNames", columns.stream().map(Field::name).toList());
    header.put("columnTypes", columns.stream().map(Field::type).toList());
    return header;
  }

  /// Clients compare the message with fixed texts, so a warning has a field of its own.
  private Object finalMessage() {
    Matcher limit = LIMIT.matcher(statement);
    String message =
        limit.find() && rowCount >= Long.parseLong(limit.group(1))
            ? "Limit Reached"
            : "Query Completed";
    return hasUnreportedProblems()
        ? object(
            "finalMessage",
            message,
            "barnabasWarning",
            problemCounts() + " Last: " + rows.cursor().counters().latest().getLast())
        : object("finalMessage", message);
  }

  /// ksqlDB's clients accept no other objects among the rows, so problems are sent only on request.
  private boolean hasUnreportedProblems() {
    return !problems && rows.cursor().counters().problems() > 0;
  }

  private String problemCounts() {
    QueryCounters counters = rows.cursor().counters();
    return Stream.of(
            counters.unreadable() + " unreadable",
            counters.failed() + " failed",
            counters.dropped() + " dropped")
        .filter(count -> !count.startsWith("0"))
        .collect(Collectors.joining(", ", "Records with problems: ", "."));
  }

  /// A record of PRINT, on one line.
  private static void print(JsonGenerator out, List<@Nullable Object> values) throws IOException {
    out.writeRaw(
        "rowtime: " + (values.get(0) instanceof Instant time ? ROWTIME.format(time) : "N/A"));
    out.writeRaw(", key: ");
    printOnOneLine(out, Objects.toString(values.get(1), "<null>"));
    out.writeRaw(", value: ");
    printOnOneLine(out, Objects.toString(values.get(2), "<null>"));
    out.writeRaw(", partition: " + values.get(3));
  }

  /// Makes no copy of the text, which may be large.
  private static void printOnOneLine(JsonGenerator out, String text) throws IOException {
    int start = 0;
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (letter == '\n' || letter == '\r') {
        out.writeRaw(text, start, i - start);
        out.writeRaw(letter == '\n' ? "\\n" : "\\r");
        start = i + 1;
      }
    }
    out.writeRaw(text, start, text.length() - start);
  }
}
