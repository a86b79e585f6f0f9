package barnabas.sql.plan;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.SchemaType;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Envelope;
import barnabas.sql.format.Format;
import barnabas.sql.format.SchemaCodec;
import barnabas.sql.format.SchemaInference;
import barnabas.sql.format.SchemaInference.Numeric;
import barnabas.sql.syntax.Select;
import barnabas.sql.topic.Ending;
import barnabas.sql.topic.PlainRecord;
import barnabas.sql.topic.TimestampMerge;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Infers the columns of an undeclared topic, for one query. It samples both ends of the topic, and
/// then scans the records that the query will read, up to a limit. Owned by one thread.
public final class InferredSource {
  /// For a query that reads all records anyway, or names a column that the sample lacks.
  private static final long LONG_SCAN_BYTES_MAX = 1L << 30;

  /// For a query whose first rows should come at once.
  private static final long SHORT_SCAN_BYTES_MAX = 1L << 20;

  /// Counted for each record besides its value.
  private static final int RECORD_BYTES = 64;

  private static final Set<String> RESERVED =
      Stream.concat(
              Stream.of("ROWKEY"),
              Stream.concat(Records.PSEUDO_COLUMNS.stream(), Records.WINDOW_COLUMNS.stream())
                  .map(Field::name))
          .collect(Collectors.toUnmodifiableSet());

  private final Topics topics;
  private final Topics.Topic topic;
  private final Select select;
  private final NamesInQuery names;
  private final SchemaInference inference;
  private @Nullable Envelope newestEnvelope;

  /// The sampled values in an envelope, minus the others.
  private int envelopeLead;

  /// The sampled values that name a schema, minus the others.
  private int schemaLead;

  private InferredSource(Topics topics, Topics.Topic topic, Select select) {
    this.topics = topics;
    this.topic = topic;
    this.select = select;
    names = NamesInQuery.of(select);
    inference = new SchemaInference(names.all(), names.computed());
  }

  /// @param select a query that has the topic as one of its sources
  /// @param valueSchema the latest of the topic's subject; asked only if most values name a schema
  public static Source of(
      Topics topics,
      Topics.Topic topic,
      Select select,
      Supplier<Optional<ParsedSchema>> valueSchema) {
    return new InferredSource(topics, topic, select).guess(valueSchema);
  }

  private Source guess(Supplier<Optional<ParsedSchema>> valueSchema) {
    sampleBothEnds();
    inference.endSample();
    List<Field> columns = inference.columns(RESERVED, Numeric.NONE);
    Source sampled = source(columns);
    if (columns.isEmpty() && schemaLead > 0 && !names.all().contains("ROWVALUE")) {
      return valueSchema.get().flatMap(this::registered).orElse(sampled);
    }
    SqlRefusal refusal = refusal(sampled);
    Source unwrapped = unwrapped();
    boolean namesEnvelope = names.all().contains("PAYLOAD") || names.all().contains("SCHEMA");
    if (unwrapped != null && (!namesEnvelope || (refusal != null && refusal(unwrapped) == null))) {
      return unwrapped;
    }
    boolean lacksName = refusal != null && refusal.kind() == SqlRefusal.Kind.UNKNOWN;
    if (columns.isEmpty() || (!lacksName && columns.stream().noneMatch(names::uses))) {
      return sampled;
    }
    scan(lacksName || readsAll() ? LONG_SCAN_BYTES_MAX : SHORT_SCAN_BYTES_MAX);
    for (Numeric numeric : numericChoices()) {
      Source scanned = source(inference.columns(RESERVED, numeric));
      if (refusal(scanned) == null) {
        return scanned;
      }
    }
    // With the sample's types the query runs, and reports the records that don't fit. It would not
    // report those that have made a name ambiguous.
    List<Field> scanned = inference.columns(RESERVED, names.numeric());
    boolean keepsNames =
        columns.stream()
            .filter(names::uses)
            .map(Field::name)
            .allMatch(scanned.stream().map(Field::name).collect(Collectors.toSet())::contains);
    return refusal == null && keepsNames ? sampled : source(scanned);
  }

  /// The schema's fields as columns. Empty if the query uses none, or SQL has no type for them.
  private Optional<Source> registered(ParsedSchema schema) {
    var format =
        new Format(schema.type() == SchemaType.JSON ? "JSON_SR" : schema.type().name(), ',', true);
    try {
      List<Field> fields =
          SchemaCodec.columns(schema, format, false).stream()
              .filter(each -> !RESERVED.contains(each.name()) && names.uses(each))
              .toList();
      return fields.isEmpty()
          ? Optional.empty()
          : Optional.of(
              Sources.ofTopic(topic.name(), fields).withFormats(RawTextCodec.FORMAT, format));
    } catch (SqlRefusal _) {
      return Optional.empty();
    }
  }

  /// The payload's fields as columns. Null unless most values have Connect's envelope, and the
  /// query uses one of these fields.
  private @Nullable Source unwrapped() {
    if (envelopeLead <= 0
        || newestEnvelope == null
        || !(newestEnvelope.type() instanceof SqlType.Struct(List<Field> all))) {
      return null;
    }
    List<Field> fields =
        all.stream().filter(each -> !RESERVED.contains(each.name()) && names.uses(each)).toList();
    return fields.isEmpty()
        ? null
        : Sources.ofTopic(topic.name(), fields)
            .withFormats(RawTextCodec.FORMAT, new Format("CONNECT_JSON", ',', true));
  }

  /// In the order in which they are tried. A join can't be planned here, so it gets the safest.
  private List<Numeric> numericChoices() {
    return select.joins().isEmpty()
        ? List.of(names.numeric(), names.numericWhereComputed(), Numeric.NONE)
        : List.of(new Numeric(names.numeric().always(), Set.of()));
  }

  /// A column that the query does not use is a STRING, so that no record is skipped for it.
  private Source source(List<Field> columns) {
    return Sources.ofTopic(
        topic.name(),
        columns.stream()
            .map(each -> names.uses(each) ? each : new Field(each.name(), Simple.STRING))
            .toList());
  }

  /// Null if the query can be planned on these columns, or if it has further sources.
  private @Nullable SqlRefusal refusal(Source source) {
    try {
      if (isPull()) {
        var _ = new PullQuery(select, source);
      } else if (select.joins().isEmpty()) {
        var _ = new Planner(select, List.of(source), false);
      }
      return null;
    } catch (SqlRefusal refusal) {
      return refusal;
    }
  }

  private boolean isPull() {
    return select.emit() == Select.Emit.NONE && select.joins().isEmpty();
  }

  private boolean readsAll() {
    return isPull() && !PullQuery.endsEarly(select);
  }

  private void sampleBothEnds() {
    Map<TopicPartition, Long> starts = topics.starts(topic.partitions());
    Map<TopicPartition, Long> ends = Topics.await(topics.ends(topic.partitions()));
    List<TopicPartition> filled =
        topic.partitions().stream()
            .filter(each -> !Objects.equals(starts.get(each), ends.get(each)))
            .limit(SchemaInference.SAMPLE_PARTITIONS_MAX)
            .toList();
    starts.keySet().retainAll(filled);
    ends.keySet().retainAll(filled);
    if (sample(starts, ends)) {
      starts.replaceAll(
          (partition, start) ->
              Math.max(
                  start,
                  ends.getOrDefault(partition, 0L)
                      - SchemaInference.SAMPLE_RECORDS_MAX / filled.size()));
      sample(starts, ends);
    }
  }

  /// @return whether it has left some out
  private boolean sample(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
    long bytes = 0;
    try (var merge = new TimestampMerge<>(topics, starts, ends, Ending.STOPS, PlainRecord::new)) {
      for (int count = 0;
          count < SchemaInference.SAMPLE_RECORDS_MAX
              && bytes < SchemaInference.SAMPLE_BYTES_MAX
              && merge.await() instanceof PlainRecord(Received record);
          count++) {
        ByteBuffer value = record.value();
        if (value != null) {
          inference.add(value);
          schemaLead +=
              RecordDecoder.framing(value, Records.schemaHeader(record, false)) == null ? -1 : 1;
          Envelope envelope = Envelope.of(value);
          envelopeLead += envelope == null ? -1 : 1;
          newestEnvelope = envelope == null ? newestEnvelope : envelope;
          bytes += value.remaining();
        }
      }
      return !merge.isAtEnd();
    }
  }

  /// Reads the values of the offsets, partitions and times that WHERE allows.
  private void scan(long bytesMax) {
    var raw =
        new Source(
            topic.name(),
            false,
            List.of(
                new Source.Column("ROWKEY", Simple.STRING, Source.Place.KEY, null),
                new Source.Column("ROWVALUE", Simple.BYTES, Source.Place.VALUE, null)),
            topic.name(),
            RawTextCodec.FORMAT,
            new Format("KAFKA", ',', false),
            null,
            null,
            true,
            null,
            Language.NEWEST);
    var bounds =
        new Bounds(
            Scope.of(raw, select.sources().getFirst().alias()), isPull() ? select.where() : null);
    var values = new ScannedValues(bytesMax);
    try (var scan = new LogScan(topics, new Records(raw, topics::registry), bounds, false)) {
      while (scan.step(values)) {
        Evaluation.checkCancelled();
      }
    }
  }

  private final class ScannedValues implements Scan.Rows {
    private long bytesLeft;

    ScannedValues(long bytesMax) {
      bytesLeft = bytesMax;
    }

    @Override
    public boolean add(@Nullable Object[] row) {
      if (row[1] instanceof ByteBuffer value) {
        inference.add(value);
        bytesLeft -= value.remaining();
      }
      bytesLeft -= RECORD_BYTES;
      return bytesLeft > 0;
    }

    /// The query itself reports it.
    @Override
    public void add(Result.Problem problem) {}

    @Override
    public boolean isFull() {
      return false;
    }
  }
}
