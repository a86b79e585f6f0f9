package barnabas.tools.storage;

import barnabas.admin.records.RecordJson;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.log.file.Damage;
import barnabas.log.file.LogId;
import barnabas.log.recovery.LogInspection;
import barnabas.record.BatchHeader;
import barnabas.record.ControlMarker;
import barnabas.record.MalformedBatchException;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordSource;
import barnabas.record.UnusableCodecException;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.records.RecordFormat;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the contents of a log's segments: batches, their records, or the index.
@Command(
    name = "dump",
    description = "Prints a log's batches, with their records if asked for, or its index.",
    footer = {
      "  ./barnabas log dump barnabas-data flights-0",
      "  ./barnabas log dump barnabas-data flights-0 --records --from 4711 --count" + " 1",
      "  ./barnabas log dump barnabas-data flights-0 --index",
      "  ./barnabas log dump barnabas-data flights-0 --json | jq .producerId"
    })
public final class DumpCommand implements Callable<Integer> {

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  private final Terminal terminal;

  @Parameters(index = "0", paramLabel = "DIRECTORY", description = "One of log.dirs.")
  Path directory = Path.of("");

  @Parameters(index = "1", paramLabel = "LOG", description = "The log, as 'log list' names it.")
  String log = "";

  @Option(names = "--records", description = "The records in each batch too.")
  boolean records;

  @Option(names = "--index", description = "The closed blocks, in place of the batches.")
  boolean index;

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "Begin with the batch that holds this offset.")
  long from;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Stop after N batches.")
  long count = Long.MAX_VALUE;

  @Option(names = "--json", description = "One JSON object per line.")
  boolean json;

  public DumpCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (index && records) {
      throw ToolFailure.usage("--index shows blocks, which hold no records: leave out --records");
    }
    try (var logs = StoredLogs.open(directory)) {
      logs.warnIfUnclean(terminal);
      LogInspection inspection = logs.inspection();
      LogId id = logs.chosen(List.of(log)).getFirst();
      for (LogInspection.Segment segment : inspection.segments(id)) {
        boolean wanted = segment.nextBase() > from && count > 0 && !terminal.out().closed();
        if (wanted && index) {
          blocks(inspection, id, segment);
        } else if (wanted) {
          inspection.walk(id, segment, new Printer(segment));
        }
      }
    }
    return 0;
  }

  private void blocks(LogInspection inspection, LogId id, LogInspection.Segment segment)
      throws IOException {
    var table =
        new Table(
            "SEGMENT", "POSITION", "BYTES", "OFFSET", "LAST OFFSET", "MAX TIMESTAMP", "CHECKSUM");
    for (LogInspection.Block block : inspection.blocks(id, segment)) {
      if (block.nextOffset() > from) {
        table.add(
            segment.baseOffset(),
            block.position(),
            block.end() - block.position(),
            block.offset(),
            block.nextOffset() - 1,
            block.maxTimestampMs() < 0 ? null : block.maxTimestampMs(),
            String.format(Locale.ROOT, "%08x", block.checksum()));
      }
    }
    if (json) {
      table.objects().forEach(block -> terminal.println(Json.of(block)));
    } else if (table.isEmpty()) {
      terminal.println("segment " + segment.baseOffset() + ": no closed blocks");
    } else {
      table.print(terminal.out());
    }
  }

  /// Prints a segment as it is scanned.
  private final class Printer implements LogInspection.Visitor {
    private final LogInspection.Segment segment;

    Printer(LogInspection.Segment segment) {
      this.segment = segment;
    }

    @Override
    public void batch(int position, BatchHeader batch, RecordSource bytes) {
      if (batch.nextOffset() <= from || count == 0) {
        return;
      }
      count--;
      Map<String, @Nullable Object> facts = facts(position, batch);
      if (batch.isControl()) {
        addMarker(facts, batch, bytes);
      }
      if (json) {
        if (records && !batch.isControl()) {
          facts.put("records", recordsOf(batch, bytes));
        }
        terminal.println(Json.of(facts));
        return;
      }
      var line = new StringBuilder();
      facts.forEach(
          (name, value) -> {
            if (value != null && !Boolean.FALSE.equals(value)) {
              line.append(line.isEmpty() ? "" : "  ").append(name);
              line.append(Boolean.TRUE.equals(value) ? "" : " " + value);
            }
          });
      terminal.println(line.toString());
      if (records && !batch.isControl()) {
        print(batch, bytes);
      }
    }

    @Override
    public void damage(Damage damage) {
      if (damage.toOffset() > from && count > 0) {
        printProblem("damaged", damage.toString());
      }
    }

    @Override
    public void torn(int position, int bytes) {
      if (count > 0) {
        printProblem("torn", "%d bytes at %d are not a valid batch".formatted(bytes, position));
      }
    }

    private void printProblem(String kind, String message) {
      PrintStream out = terminal.out();
      out.println(
          json
              ? Json.of(Map.of(kind, message))
              : "segment " + segment.baseOffset() + ": " + message);
    }

    private Map<String, @Nullable Object> facts(int position, BatchHeader batch) {
      var facts = new LinkedHashMap<String, @Nullable Object>();
      facts.put("offset", batch.baseOffset());
      facts.put("lastOffset", batch.lastOffset());
      facts.put("segment", segment.baseOffset());
      facts.put("position", position);
      facts.put("bytes", batch.sizeInBytes());
      facts.put("count", batch.recordCount());
      facts.put("leaderEpoch", batch.partitionLeaderEpoch());
      facts.put("codec", batch.compression().key());
      facts.put("timestamp", batch.maxTimestamp());
      boolean known = batch.hasProducerId();
      facts.put("producerId", known ? batch.producerId() : null);
      facts.put("producerEpoch", known ? batch.producerEpoch() : null);
      facts.put("sequence", known && !batch.isControl() ? batch.baseSequence() : null);
      facts.put("logAppendTime", batch.isLogAppendTime());
      facts.put("transactional", batch.isTransactional());
      facts.put("control", batch.isControl());
      facts.put("deleteHorizon", batch.hasDeleteHorizon());
      facts.put("crc", String.format(Locale.ROOT, "%08x", batch.crc()));
      return facts;
    }

    private void addMarker(
        Map<String, @Nullable Object> facts, BatchHeader batch, RecordSource bytes) {
      try {
        for (Record record : RecordBatch.of(batch, bytes).records(DECOMPRESSED_BYTES_MAX)) {
          ControlMarker.of(record)
              .ifPresent(
                  marker -> {
                    facts.put("marker", marker.committed() ? "commit" : "abort");
                    facts.put("coordinatorEpoch", marker.coordinatorEpoch());
                  });
        }
      } catch (MalformedBatchException | UnusableCodecException e) {
        facts.put("marker", "can't be read: " + e.getMessage());
      }
    }

    private void print(BatchHeader batch, RecordSource bytes) {
      var format = RecordFormat.of("  %o  %d  [%h]  %k: %s\\n");
      var place = new TopicPartition("", 0);
      try {
        for (Record record : RecordBatch.of(batch, bytes).records(DECOMPRESSED_BYTES_MAX)) {
          format.print(terminal, place, record);
        }
      } catch (MalformedBatchException | UnusableCodecException e) {
        terminal.println("  its records can't be read: " + e.getMessage());
      }
    }

    private Object recordsOf(BatchHeader batch, RecordSource bytes) {
      var all = new ArrayList<Map<String, @Nullable Object>>();
      try {
        for (Record record : RecordBatch.of(batch, bytes).records(DECOMPRESSED_BYTES_MAX)) {
          all.add(RecordJson.of(record));
        }
      } catch (MalformedBatchException | UnusableCodecException e) {
        return "they can't be read: " + e.getMessage();
      }
      return all;
    }
  }
}
