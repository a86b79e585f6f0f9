package barnabas.sql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.Records;
import barnabas.sql.format.Json;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Writes what a query can't use to a dead-letter topic, with headers like those of Kafka Connect.
/// A dead letter gets the current timestamp, so that retention does not delete it at once.
///
/// @param topic null if there is none
/// @param copies whether a dead letter has the record's content. Otherwise it only says where the
///   record is, since the topic's readers may not be allowed to read the source
record DeadLetters(@Nullable String topic, boolean copies) {
  static final DeadLetters NONE = new DeadLetters(null, false);

  private static final String PREFIX = "__sql.errors.";

  /// Copies a record that is unreadable.
  void add(Received record, Result.Problem problem, Packet.Output out) {
    write(record.key(), record.value(), record.headers(), record.timestampMs(), problem, out);
  }

  /// Reports a row as dropped, and writes its columns as JSON. A join has not kept the columns that
  /// its query does not use, so NULLs are left out.
  ///
  /// @param event has at least a value for each column, unless it is a tombstone
  void drop(Event event, List<Field> columns, String reason, Packet.Output out) {
    Result.Problem problem = event.problem(Result.Problem.Kind.DROPPED, reason);
    out.accept(Packet.done(problem));
    if (topic == null) {
      return;
    }
    List<Field> fields = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    for (int i = 0; event.values() != null && i < columns.size(); i++) {
      if (event.row()[i] instanceof Object value) {
        fields.add(columns.get(i));
        values.add(value);
      }
    }
    ByteBuffer json = UTF_8.encode(Json.text(values, new SqlType.Struct(fields)));
    write(
        null,
        json,
        Records.withoutSchemaIds(event.origin().headers()),
        event.timeMs(),
        problem,
        out);
  }

  private void write(
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<Header> original,
      long timeMs,
      Result.Problem problem,
      Packet.Output out) {
    // A dead letter is not dead-lettered again, or it could cycle between two topics.
    if (topic == null || original.stream().anyMatch(each -> each.key().startsWith(PREFIX))) {
      return;
    }
    List<Header> headers = new ArrayList<>(copies ? original : List.of());
    BiConsumer<String, Object> add =
        (name, text) -> headers.add(new Header(PREFIX + name, UTF_8.encode(text.toString())));
    add.accept("topic", problem.topic());
    add.accept("partition", problem.partition());
    add.accept("offset", problem.offset());
    add.accept("timestamp", timeMs);
    add.accept(
        "reason", copies ? problem.reason() : problem.kind().name().toLowerCase(Locale.ROOT));
    var letter =
        new ProducerRecord(
            topic,
            ProducerRecord.ANY,
            ProducerRecord.NOW,
            copies ? key : null,
            copies ? value : null,
            headers);
    out.accept(Packet.done(new Result.Write(letter, true)));
  }
}
