package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.client.TopicPartition;
import barnabas.console.http.Binding;
import barnabas.console.http.Route;
import barnabas.console.user.ApiError;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes all records of a query that exist when it begins. Owned by one request.
public final class RecordExport implements Route.Body {
  /// Spreadsheets would run such a cell as a formula. A plain number is safe.
  private static final Pattern FORMULA =
      Pattern.compile("(?s)(?![-+]?[\\d.]+$)(\\s*[=+@-]|[\\t\\r]).*");

  private final RecordScan scan;
  private final Format format;
  private final long limit;
  private final SortedMap<TopicPartition, Long> ends;
  private final List<Integer> openTransactionPartitions;

  /// The format of a line.
  public enum Format {
    /// The input of `produce`. The oldest comes first, so that a copy ends with each key's newest
    /// value.
    RECORDS,
    /// The same with JSON for the data that has a schema.
    DECODED,
    /// A [TopicRecord], as in a page.
    PAGES,
    CSV;

    public boolean isOldestFirst() {
      return this == RECORDS || this == DECODED;
    }
  }

  /// @param limit null for all
  public RecordExport(RecordScan scan, Format format, @Nullable Integer limit) {
    this.scan = scan;
    this.format = format;
    this.limit = limit == null ? Long.MAX_VALUE : limit;
    RecordScan.Ends present = scan.ends();
    this.ends = new TreeMap<>(present.offsets());
    this.openTransactionPartitions = present.openTransactionPartitions();
    if (format.isOldestFirst()) {
      scan.readForward();
    }
  }

  /// The partitions that end early, before an open transaction.
  public List<Integer> openTransactionPartitions() {
    return openTransactionPartitions;
  }

  @Override
  public void writeTo(OutputStream body) throws IOException, InterruptedException {
    Writer out = new BufferedWriter(new OutputStreamWriter(body, UTF_8));
    if (!scan.offlinePartitions().isEmpty()) {
      throw ApiError.unavailable(
          "The export would lack the offline partitions " + scan.offlinePartitions() + ".");
    } else if (format == Format.CSV) {
      out.write(
          "partition,offset,timestamp,key,value,headers,key_encoding,value_encoding,problem\r\n");
    }
    RecordScan.Form<Object> form =
        switch (format) {
          case RECORDS, DECODED ->
              (codec, partition, record) ->
                  codec.exported(partition, record, format == Format.DECODED);
          case PAGES, CSV -> RecordScan.shown(true)::of;
        };
    String cursor = null;
    for (long left = limit; left > 0; ) {
      var page = scan.page(cursor, (int) Math.min(left, RecordScan.LIMIT_MAX), true, ends, form);
      for (Object record : page.records()) {
        if (format == Format.CSV && record instanceof TopicRecord shown) {
          out.append(row(shown)).append("\r\n");
        } else {
          Binding.STREAMING.writeValue(out, record);
          out.write('\n');
        }
      }
      out.flush();
      left = page.remainingOffsets() == 0 ? 0 : left - page.records().size();
      cursor = page.cursor();
    }
  }

  private static String row(TopicRecord record) {
    Data key = record.key();
    Data value = record.value();
    ArrayNode headers = Binding.JSON.createArrayNode();
    for (TopicRecord.RecordHeader header : record.headers()) {
      Data data = header.value();
      if (data != null && data.encoding() == Data.Encoding.BASE64) {
        headers.addObject().putObject(header.name()).put("base64", data.text());
      } else {
        headers.addObject().put(header.name(), data == null ? null : data.text());
      }
    }
    return String.join(
        ",",
        Integer.toString(record.partition()),
        Long.toString(record.offset()),
        record.timestampMs() < 0 ? "" : Instant.ofEpochMilli(record.timestampMs()).toString(),
        key == null ? "" : cell(key.text()),
        value == null ? "" : cell(value.text()),
        headers.isEmpty() ? "" : cell(headers.toString()),
        key == null ? "" : String.valueOf(key.encoding()),
        value == null ? "" : String.valueOf(value.encoding()),
        record.problem() == null ? "" : cell(record.problem()));
  }

  private static String cell(String text) {
    return "\"" + (FORMULA.matcher(text).matches() ? "'" : "") + text.replace("\"", "\"\"") + "\"";
  }
}
