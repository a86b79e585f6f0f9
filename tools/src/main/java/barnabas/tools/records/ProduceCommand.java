package barnabas.tools.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.connection.MissingTopics;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.Progress;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.record.Compression;
import barnabas.record.DueTime;
import barnabas.record.Header;
import barnabas.sockets.ProcessHeap;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.EncodingOptions;
import barnabas.wire.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Writes lines to a topic, one record per line.
@Command(
    name = "produce",
    description = {
      "Writes lines to a topic, one record per line, and waits until all are acknowledged.",
      "Stops at the first record that is refused, or line that can't be read."
    },
    footer = {
      "  echo 'hello' | ./barnabas produce greetings",
      "  echo 'SFO:delayed' | ./barnabas produce flights -K :",
      "  ./barnabas produce flights --fields key,value --file flights.tsv",
      "  ./barnabas produce flights --fields timestamp,key,value --compression zstd < f.tsv",
      "  ./barnabas produce orders --csv --key-field order_id --file orders.csv",
      "  ./barnabas produce clicks --json --key-field user.id --timestamp-field at < clicks.jsonl",
      "  echo '{}' | ./barnabas produce jobs -k 17 -H source=hand -H try=1 --timestamp 2h",
      "  echo '{\"key\":\"17\",\"value\":{\"state\":\"done\"}}' | ./barnabas produce jobs --json",
      "  ./barnabas produce orders --value-schema order.avsc --file orders.jsonl",
      "  ./barnabas produce orders --json --key-field id --value-subject orders-value < orders.jsonl",
      "  ./barnabas produce invoices --file invoices.txt --transactional-id import"
    })
public final class ProduceCommand implements Callable<Integer> {

  @Mixin TransactionOptions transaction = new TransactionOptions();

  /// A broker closes the connection at a request above 100 MiB, unless it is set to take more.
  private static final int PLAIN_RECORD_BYTES_MAX = (100 << 20) - (64 << 10);

  /// The topic decides how large a record may be, as far as the heap allows. Parsing a line of JSON
  /// takes several copies of it.
  private static final int LINE_BYTES_MAX = Math.clamp(ProcessHeap.BYTES / 12, 8 << 20, 1 << 30);

  /// Up to this size, a file is read twice, so that only its keys are looked up.
  private static final long SMALL_FILE_BYTES = 1 << 20;

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Option(
      names = "--fields",
      paramLabel = "NAMES",
      description =
          "The fields of a line, in order: timestamp, partition, headers, key, value (default: value)."
              + " Headers are written a=1,b=2.")
  @Nullable String fields;

  @Option(
      names = "--separator",
      paramLabel = "TEXT",
      description = "What separates fields (default: a tab, with --csv a comma).")
  @Nullable String separator;

  @Option(
      names = "--csv",
      description =
          "The input is CSV. Without --fields, each row of a table with a header becomes a JSON"
              + " object.")
  boolean csv;

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "TEXT",
      description = "Short for --fields key,value --separator TEXT.")
  @Nullable String keySeparator;

  @Option(
      names = "--json",
      description =
          "The input is JSON objects, in lines or in an array: events, or records as"
              + " 'consume --json' prints them.")
  boolean json;

  @Mixin EventOptions events = new EventOptions();

  @Mixin EncodingOptions schemas = new EncodingOptions();

  @Option(names = "--file", paramLabel = "FILE", description = "Read this, not standard input.")
  @Nullable Path file;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "TEXT",
      description = "The key of every record.")
  @Nullable String key;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "A header of every record. May be repeated.")
  List<String> headers = new ArrayList<>();

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "The partition of every record (default: by key, otherwise in turn).")
  int partition = ProducerRecord.ANY;

  @Option(
      names = "--timestamp",
      paramLabel = "TIME",
      description = "The time of every record: ISO 8601, 10m ago as 10m, or milliseconds.")
  @Nullable String timestamp;

  @Option(
      names = "--null",
      paramLabel = "TEXT",
      description = "A key or value of this text is null, so that compaction deletes the key.")
  @Nullable String absent;

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "CODEC",
      completionCandidates = Codecs.class,
      description = "none, gzip, snappy, lz4 or zstd (default: none).")
  @Nullable String compression;

  @Option(
      names = "--by-hash",
      description =
          "In a compacted topic, choose partitions by the keys' hashes, without looking up which"
              + " partitions have the keys.")
  boolean byHash;

  @Option(
      names = "--allow-expired",
      description = "Also write records that are older than the topic's retention.")
  boolean allowsExpired;

  /// Completion candidates for `--compression`.
  static final class Codecs implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Compression.values()).map(Compression::key).iterator();
    }
  }

  public ProduceCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    LineReader format = format();
    schemas.check();
    ProducerRecord usual = defaults();
    // Each batch is synced before it is acknowledged, so Kafka's default size makes files slow.
    var own = new TreeMap<>(Map.of("max.block.ms", "15000", "batch.size", "262144"));
    if (compression != null) {
      own.put("compression.type", compression);
    }
    if (transaction.id != null) {
      own.put("transactional.id", transaction.id);
    }
    ProducerSettings settings =
        connecting.settings(own, ProduceCommand::withLargeRecords, ProducerSettings::unknownKeys);
    boolean isTransactional = settings.transactional() != null;
    boolean isTyped = file == null && terminal.screens().in();
    transaction.check(isTransactional, !isTyped && !InputLines.isFile(terminal, file));
    long acknowledged;
    boolean text = json || csv || schemas.hasValueSchema();
    try (InputLines lines = InputLines.of(terminal, file, text, LINE_BYTES_MAX);
        ToolLoop loop = connecting.loop();
        var target =
            new TargetTopic(
                connecting, topic, byHash, allowsExpired, () -> keysOfSmallFile(usual))) {
      boolean isNew = MissingTopics.isAbsent(connecting.reach(loop, List.of(topic)), topic);
      String suggestion =
          isNew ? MissingTopics.suggestion(connecting.topicsToSuggest(loop), topic) : "";
      LineReader reader = schemas.areGiven() ? encoding(format) : format;
      if (format instanceof CsvInput && file != null && Files.isRegularFile(file)) {
        scan(usual);
      }
      if (isTyped) {
        terminal.message("produce: each line is a record; Ctrl-D ends");
      }
      var writing = new ProduceRun(loop, settings, terminal);
      if (isNew) {
        writing.expectNewTopic(topic, suggestion);
      }
      try (var _ = new ShutdownHook(writing::interrupt)) {
        acknowledged = write(lines, reader, usual, target, writing);
      } catch (ToolFailure failure) {
        throw isNew ? withRefusedCreation(failure) : failure;
      }
      format.notes().forEach(note -> terminal.message("produce: " + note));
      if (lines.warning() != null) {
        terminal.message("produce: " + lines.warning());
      }
    }
    String committed = isTransactional ? " and committed" : "";
    terminal.message(ProduceRun.acknowledged(acknowledged) + committed);
    return 0;
  }

  /// A `max.request.size` that the user has given still limits a record.
  private static ProducerSettings withLargeRecords(Map<String, String> settings) {
    if (!settings.containsKey("max.request.size")) {
      boolean isCompressed = !settings.getOrDefault("compression.type", "none").equals("none");
      settings.putIfAbsent(
          "max.record.size",
          Integer.toString(isCompressed ? Integer.MAX_VALUE : PLAIN_RECORD_BYTES_MAX));
    }
    return ProducerSettings.of(settings);
  }

  /// Reads the file once without writing, since a late row may show that the first were misread.
  /// Any other fault stops the writing at its own line.
  private void scan(ProducerRecord usual) throws IOException {
    LineReader trial = format();
    try (InputLines lines = InputLines.of(terminal, file, true, LINE_BYTES_MAX)) {
      while (!lines.next(trial, usual).isEmpty()) {}
    } catch (ToolFailure fault) {
      if (trial.invalidatesEarlierLines()) {
        throw new ToolFailure(fault.getMessage() + "; nothing was written");
      }
    }
  }

  private Set<ByteBuffer> keysOfSmallFile(ProducerRecord usual) {
    Set<ByteBuffer> keys = new HashSet<>();
    if (file == null
        || !Files.isRegularFile(file)
        || file.toFile().length() > SMALL_FILE_BYTES
        || schemas.areGiven()) {
      return keys;
    }
    LineReader trial = format();
    try (InputLines lines = InputLines.of(terminal, file, json || csv, LINE_BYTES_MAX)) {
      for (var chunk = lines.next(trial, usual);
          !chunk.isEmpty();
          chunk = lines.next(trial, usual)) {
        keys.addAll(TargetTopic.keysOf(chunk));
      }
    } catch (ToolFailure | IOException _) {
      // The writing reports the fault at its line, and looks up any key that is missing here.
    }
    return keys;
  }

  /// To a producer, a topic that a rule or a limit refuses is only unknown.
  private ToolFailure withRefusedCreation(ToolFailure failure) {
    try (var admin = connecting.admin()) {
      admin.beginDryRun();
      admin.createTopic(topic, -1, (short) -1, Map.of());
    } catch (ToolFailure refusal) {
      if (refusal.code() == ErrorCode.POLICY_VIOLATION
          || refusal.code() == ErrorCode.INVALID_REPLICATION_FACTOR) {
        return new ToolFailure(
            refusal.code(),
            failure.getMessage() + "; it can't be created automatically: " + refusal.getMessage());
      }
    }
    return failure;
  }

  private long write(
      InputLines lines,
      LineReader format,
      ProducerRecord usual,
      TargetTopic target,
      ProduceRun writing)
      throws IOException {
    String problem = null;
    long records = 0;
    try (Progress progress = terminal.progress()) {
      List<ProducerRecord> chunk = lines.next(format, usual);
      while (!chunk.isEmpty() && writing.send(target.prepare(chunk))) {
        records += chunk.size();
        progress.report(lines.lineCount(), "records", lines.fractionRead());
        chunk = lines.next(format, usual);
      }
      if (writing.isTransactional()) {
        problem = transaction.whyIncomplete(lines, records);
      }
    } catch (ToolFailure unreadable) {
      problem = unreadable.getMessage();
    }
    return writing.finish(problem, transaction.commitDelayMs());
  }

  private LineReader encoding(LineReader format) {
    boolean valuesOnly =
        schemas.hasValueSchema() && !json && !csv && fields == null && keySeparator == null;
    EncodingOptions.Encoders encoders = schemas.encoders(topic, connecting, terminal);
    if (encoders.value() != null) {
      events.typeBySchema = encoders.value()::fieldType;
    }
    return new EncodingReader(format, encoders, valuesOnly);
  }

  private void checkEventOptions() {
    if (events.asRecord && (!json || events.areGiven())) {
      throw ToolFailure.usage(
          "--as-record needs --json, without --as-value, --key-field and --timestamp-field");
    }
    if (events.needCsv() && !csv) {
      throw ToolFailure.usage("--columns, --text-columns and --decimal-comma need --csv");
    }
    if (events.areGiven() && !csv && !json) {
      throw ToolFailure.usage("--as-value, --key-field and --timestamp-field need --csv or --json");
    }
    if (events.areGiven() && (fields != null || keySeparator != null)) {
      throw ToolFailure.usage("each row or object is the value: leave out --fields and -K");
    }
    boolean hasKeys = key != null || keySeparator != null || fields != null || json || csv;
    if (schemas.hasKeySchema() && !hasKeys) {
      throw ToolFailure.usage("a key schema needs keys: give -k, -K, --fields, --json or --csv");
    }
    if (events.keyField != null && key != null) {
      throw ToolFailure.usage("--key, --key-field: give one of them");
    }
    if (events.timestampField != null && timestamp != null) {
      throw ToolFailure.usage("--timestamp, --timestamp-field: give one of them");
    }
  }

  private LineReader format() {
    checkEventOptions();
    if (json) {
      if (fields != null || keySeparator != null || absent != null || csv) {
        throw ToolFailure.usage("--json can't be used with --fields, -K, --csv or --null");
      }
      return new JsonLines(events, schemas);
    }
    if (csv && fields == null && keySeparator == null) {
      return new CsvInput(separator, absent, events);
    }
    if (keySeparator != null && fields != null) {
      throw ToolFailure.usage("-K stands for --fields key,value: give one of them");
    }
    String between = keySeparator == null ? separator : keySeparator;
    if (between == null) {
      between = csv ? "," : "\\t";
    }
    String names = keySeparator == null ? "value" : "key,value";
    LineFormat format = LineFormat.of(fields == null ? names : fields, between, absent);
    return csv ? format.asQuoted() : format;
  }

  private ProducerRecord defaults() {
    if (partition < ProducerRecord.ANY) {
      throw ToolFailure.usage("-p: " + partition + " is not a partition");
    }
    long timestampMs =
        timestamp == null
            ? ProducerRecord.NOW
            : Times.milliseconds("--timestamp: ", timestamp, System.currentTimeMillis());
    var all = new ArrayList<Header>();
    for (String header : headers) {
      int equals = header.indexOf('=');
      if (equals < 1) {
        throw ToolFailure.usage("-H: '" + header + "' is not a header: give name=value");
      }
      String name = header.substring(0, equals);
      String value = header.substring(equals + 1);
      if (name.equalsIgnoreCase(DueTime.HEADER)
          && DueTime.parse(value.getBytes(UTF_8)) == DueTime.INVALID) {
        throw ToolFailure.usage(
            "-H: '%s' is not a time: give one such as 2030-01-01T08:00:00Z".formatted(value));
      }
      all.add(new Header(name, Utf8.bytes(value)));
    }
    return new ProducerRecord(
        topic,
        partition,
        timestampMs,
        key == null ? null : Utf8.bytes(key),
        null,
        List.copyOf(all));
  }
}
