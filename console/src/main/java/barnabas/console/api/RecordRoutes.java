package barnabas.console.api;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.RecordSender;
import barnabas.admin.records.KeyLocations;
import barnabas.admin.records.Retention;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ProducerRecord;
import barnabas.console.http.Call;
import barnabas.console.http.Route.Download;
import barnabas.console.http.Routes;
import barnabas.console.records.Data;
import barnabas.console.records.RecordCodec;
import barnabas.console.records.RecordExport;
import barnabas.console.records.RecordExport.Format;
import barnabas.console.records.RecordMemory;
import barnabas.console.records.RecordQuery;
import barnabas.console.records.RecordScan;
import barnabas.console.records.RecordScan.RecordPage;
import barnabas.console.records.TopicRecord.RecordHeader;
import barnabas.console.user.ApiError;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.record.BatchBuilder;
import barnabas.record.Header;
import barnabas.schemas.format.WireFormat;
import barnabas.schemas.rest.SchemaAccess;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The routes that read and write records.
record RecordRoutes(SchemaAccess registry, RecordMemory memory) {

  private static final int SENT_MAX = 10_000;
  private static final long LOOKUP_NANOS_MAX = 10_000_000_000L;

  /// @param force whether to send records that are older than the topic's retention, or whose keys'
  ///   partitions can't be looked up
  record NewRecords(List<NewRecord> records, @Nullable Boolean force) {}

  /// @param partition unless given, that of the key's hash or, in a compacted topic, each one that
  ///   has the key
  /// @param timestampMs now unless given
  /// @param value null for a tombstone
  record NewRecord(
      @Nullable Integer partition,
      @Nullable Long timestampMs,
      @Nullable Data key,
      @Nullable Data value,
      @Nullable List<RecordHeader> headers) {}

  /// In the order of the request.
  record Receipts(List<Receipt> records) {}

  /// Either the place of a record, or why it was not acknowledged.
  record Receipt(@Nullable Integer partition, @Nullable Long offset, @Nullable String error) {}

  void addTo(Routes routes) {
    String path = " topics/{topic}/records";
    routes.reads(
        "GET" + path,
        "Reads a page of records. Repeat it with its cursor until remainingOffsets is 0.",
        RecordQuery.class,
        RecordPage.class,
        (call, query) -> scan(call, query).page());
    routes.reads(
        "POST" + path + "/search",
        "The same with a body, which has space for the cursor of many partitions.",
        RecordQuery.class,
        RecordPage.class,
        (call, query) -> scan(call, query).page());
    routes.reads(
        "GET" + path + "/export",
        "Exports all matching records, oldest first, as the JSON Lines that 'produce --json' reads.",
        RecordQuery.class,
        Download.class,
        (call, query) -> export(call, query, Format.RECORDS));
    routes.reads(
        "GET" + path + "/export/decoded",
        "The same, with JSON for keys and values that have a schema.",
        RecordQuery.class,
        Download.class,
        (call, query) -> export(call, query, Format.DECODED));
    routes.reads(
        "GET" + path + ".jsonl",
        "Streams the records of all pages, one on each line.",
        RecordQuery.class,
        Download.class,
        (call, query) -> export(call, query, Format.PAGES));
    routes.reads(
        "GET" + path + ".csv",
        "Exports all matching records as CSV.",
        RecordQuery.class,
        Download.class,
        (call, query) -> export(call, query, Format.CSV));
    routes.changes(
        "POST" + path,
        "Sends records. It fails as a whole only if none is acknowledged.",
        NewRecords.class,
        Receipts.class,
        this::send);
  }

  private RecordScan scan(Call call, RecordQuery query) {
    String topic = call.path("topic");
    call.user().require(Operation.READ, Resource.topic(topic));
    return new RecordScan(
        call,
        memory,
        topic,
        query,
        query.time() == null ? null : call.timeMs("time", query.time()),
        new RecordCodec(registry, call.user().caller(), topic, memory, query));
  }

  private Download export(Call call, RecordQuery query, Format format) {
    if (query.cursor() != null || (query.limit() != null && query.limit() < 1)) {
      throw ApiError.invalid("An export takes no 'cursor', and a 'limit' from 1.");
    } else if (format.isOldestFirst() && query.limit() != null && query.isBackward()) {
      throw ApiError.invalid(
          "This export begins with the oldest record, so 'limit' needs order=OLDEST.");
    }
    var export = new RecordExport(scan(call, query), format, query.limit());
    if (!export.openTransactionPartitions().isEmpty()) {
      call.request()
          .setHeader(
              "Open-Transaction-Partitions",
              export.openTransactionPartitions().stream()
                  .map(String::valueOf)
                  .collect(Collectors.joining(",")));
    }
    return format == Format.CSV
        ? new Download("text/csv; charset=utf-8", call.path("topic") + ".csv", export)
        : new Download("application/jsonl", call.path("topic") + ".jsonl", export);
  }

  private Receipts send(Call call, NewRecords given) throws InterruptedException {
    String topic = call.path("topic");
    if (given.records.isEmpty() || given.records.size() > SENT_MAX) {
      throw ApiError.invalid("Give 1 to " + SENT_MAX + " records.");
    }
    call.user().require(Operation.WRITE, Resource.topic(topic));
    int partitions = call.user().topic(topic).partitions().size();
    for (NewRecord record : given.records) {
      if (record.partition != null && (record.partition < 0 || record.partition >= partitions)) {
        throw ApiError.invalid(topic + " has no partition " + record.partition + ".");
      } else if (record.timestampMs != null && record.timestampMs < 0) {
        throw ApiError.invalid("'timestampMs' must not be negative.");
      }
    }
    if (!Boolean.TRUE.equals(given.force)) {
      requireRetained(call, given);
    }
    // A request that waits for memory must hold none, so a large one begins again.
    List<ProducerRecord> records = encode(call, given, RecordMemory.SMALL_BYTES);
    if (records != null) {
      KeyLocations keys;
      try (var _ = memory.turn()) {
        keys = locate(call, records, given.force);
      }
      return produce(call, records, keys);
    }
    try (var _ = memory.turn()) {
      // With the producer's copies. A quarter of the memory stays for pages.
      call.holdMemory(memory.hold(memory.sentBytesMax() * 3L / 2));
      records = encode(call, given, memory.sentBytesMax());
      if (records == null) {
        throw new ApiError(
            413,
            "The encoded records have more than %d bytes. Send fewer at a time."
                .formatted(memory.sentBytesMax()));
      }
      return produce(call, records, locate(call, records, given.force));
    }
  }

  private static void requireRetained(Call call, NewRecords given) {
    OptionalLong oldestMs =
        given.records.stream()
            .map(NewRecord::timestampMs)
            .filter(Objects::nonNull)
            .mapToLong(Long::longValue)
            .min();
    if (oldestMs.isPresent()
        && Retention.forProducer(call.admin(), call.path("topic"))
            .expiresOnArrival(oldestMs.getAsLong(), System.currentTimeMillis())) {
      throw ApiError.needsForce(
          List.of(
              "retention would delete the record of %s at once"
                  .formatted(Instant.ofEpochMilli(oldestMs.getAsLong()))));
    }
  }

  private static KeyLocations locate(
      Call call, List<ProducerRecord> records, @Nullable Boolean force) {
    Set<ByteBuffer> keys =
        records.stream()
            .filter(KeyLocations::isPlacedByKey)
            .map(ProducerRecord::key)
            .collect(Collectors.toSet());
    long endNanos = System.nanoTime() + LOOKUP_NANOS_MAX;
    try {
      KeyLocations found =
          keys.isEmpty()
              ? KeyLocations.NONE
              : KeyLocations.find(
                  call.admin(),
                  call.path("topic"),
                  keys::contains,
                  () -> System.nanoTime() - endNanos < 0,
                  "the keys' hashes would choose the partitions");
      records.forEach(found::requirePlace);
      return found;
    } catch (ToolFailure failure) {
      ApiError.requireForce(force, () -> List.of(String.valueOf(failure.getMessage())));
      return KeyLocations.NONE;
    }
  }

  /// The receipt of a record that goes to several partitions is a failure if any copy has failed.
  private static Receipts produce(Call call, List<ProducerRecord> records, KeyLocations keys) {
    List<List<ProducerRecord>> copies = records.stream().map(keys::place).toList();
    Iterator<RecordSender.Sent> outcomes =
        call.user().send(copies.stream().flatMap(List::stream).toList()).iterator();
    List<RecordSender.Sent> sent = new ArrayList<>();
    for (List<ProducerRecord> ofRecord : copies) {
      RecordSender.Sent outcome = outcomes.next();
      for (int i = 1; i < ofRecord.size(); i++) {
        RecordSender.Sent next = outcomes.next();
        outcome = outcome.failure() == null ? next : outcome;
      }
      sent.add(outcome);
    }
    if (sent.stream().allMatch(each -> each.failure() != null)) {
      throw requireNonNull(sent.getFirst().failure());
    }
    return new Receipts(sent.stream().map(RecordRoutes::receipt).toList());
  }

  /// A schema's defaults can make the records far larger than the request.
  ///
  /// @return null if they exceed the limit
  private @Nullable List<ProducerRecord> encode(Call call, NewRecords given, int bytesMax)
      throws InterruptedException {
    String topic = call.path("topic");
    var codec = new RecordCodec(registry, call.user().caller(), topic, memory);
    List<ProducerRecord> records = new ArrayList<>();
    long bytes = 0;
    for (NewRecord record : given.records) {
      var encoded =
          new ProducerRecord(
              topic,
              requireNonNullElse(record.partition, ProducerRecord.ANY),
              requireNonNullElse(record.timestampMs, ProducerRecord.NOW),
              codec.encode(record.key, true),
              codec.encode(record.value, false),
              headers(record));
      bytes += BatchBuilder.recordBytesMax(encoded.key(), encoded.value(), encoded.headers());
      if (bytes > bytesMax) {
        return null;
      }
      records.add(encoded);
    }
    return records;
  }

  /// The id of a schema is written before the data. A copied header with an id would contradict it.
  private static List<Header> headers(NewRecord record) {
    List<Header> headers = new ArrayList<>();
    for (RecordHeader header : requireNonNullElse(record.headers, List.<RecordHeader>of())) {
      Data described =
          switch (header.name()) {
            case WireFormat.KEY_HEADER -> record.key;
            case WireFormat.VALUE_HEADER -> record.value;
            default -> null;
          };
      if (described == null || described.encoding() != Data.Encoding.SCHEMA) {
        headers.add(new Header(header.name(), RecordCodec.encodePlain(header.value())));
      }
    }
    return headers;
  }

  private static Receipt receipt(RecordSender.Sent sent) {
    return sent.failure() == null
        ? new Receipt(sent.partition(), sent.offset(), null)
        : new Receipt(null, null, sent.failure().getMessage());
  }
}
