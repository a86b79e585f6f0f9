package barnabas.tables.files;

import barnabas.tables.columns.KafkaColumns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.parquet.InternalWriter;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.util.Tasks;

/// Writes rows to a Parquet file for each partition. An open file takes megabytes, so the rows of
/// further partitions wait in the heap. Owned by one thread.
public final class RowFiles implements AutoCloseable {
  static final long FILE_BYTES_MAX = 128 << 20;
  private static final int DICTIONARY_BYTES_MAX = 128 << 10;

  /// Of all columns of a file. A short entry takes over ten times its bytes in the heap.
  private static final int DICTIONARIES_BYTES_MAX = 3 << 19;

  /// Small pages and frequent checks bound the heap, also when large rows follow small ones.
  static final Map<String, String> PARQUET =
      Map.of(
          TableProperties.PARQUET_COMPRESSION,
          "zstd",
          TableProperties.PARQUET_COMPRESSION_LEVEL,
          "1",
          TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES,
          "8388608",
          TableProperties.PARQUET_PAGE_SIZE_BYTES,
          "262144",
          TableProperties.PARQUET_DICT_SIZE_BYTES,
          Integer.toString(DICTIONARY_BYTES_MAX),
          TableProperties.PARQUET_ROW_GROUP_CHECK_MIN_RECORD_COUNT,
          "1",
          TableProperties.PARQUET_ROW_GROUP_CHECK_MAX_RECORD_COUNT,
          "8");

  /// Offsets and keys repeat too rarely for a dictionary.
  private static final String KAFKA_DICTIONARY =
      TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + KafkaColumns.NAME;

  private static final int OPEN_MAX = 3;
  private static final int OPEN_FIELDS_MAX = 200;
  private static final int FILES_MAX = 500;

  /// Of the files that wait for a commit, each of which has statistics for each field. Rows in no
  /// order of time wait for many partitions, and would otherwise get a file each.
  private static final int WAITING_FIELDS_MAX = 100_000;

  private static final long WAITING_BYTES_MAX = 24 << 20;
  private static final int SIZE_CHECK_BYTES = 1 << 20;

  /// A value is long if one in each column would exceed this.
  private static final int BOUNDS_BYTES_MAX = 4 << 20;

  private final PinnedTable target;
  private final Map<PartitionKey, OpenFile> open = new HashMap<>();
  private final Map<PartitionKey, List<Waiting>> waiting = new HashMap<>();
  private final List<DataFile> written = new ArrayList<>();
  private final PartitionSpec spec;
  private Schema schema;
  private PartitionKey partition;
  private long waitingBytes;
  private long uncheckedBytes;
  private boolean hasFullFile;
  private boolean hasLongValues;

  /// Learns where a row is, at the latest in [#flush].
  public interface Placement {
    Placement NONE = (_, _) -> {};

    void placed(long fileId, int position);
  }

  private record Waiting(StructLike row, Placement placement) {}

  public RowFiles(PinnedTable target) {
    this.target = target;
    schema = target.table().schema();
    spec = target.table().spec();
    partition = new PartitionKey(spec, schema);
  }

  /// The schema of the rows.
  public Schema schema() {
    return schema;
  }

  /// Commits another schema, for the following rows.
  public void changeSchema(Schema next) {
    flush();
    target.changeSchema(next);
    schema = next;
    partition = new PartitionKey(spec, schema);
  }

  public void write(StructLike row, long heapBytes, Placement placement) {
    int lengthMax = BOUNDS_BYTES_MAX / schema.highestFieldId();
    if (!hasLongValues && heapBytes > lengthMax && LongValues.areIn(row, lengthMax)) {
      expectLongValues();
    }
    partition.partition(row);
    OpenFile file = open.get(partition);
    if (file == null
        && open.size() < Math.clamp(OPEN_FIELDS_MAX / schema.highestFieldId(), 1, OPEN_MAX)) {
      file = open(partition.copy());
    }
    if (file != null) {
      file.write(row, placement);
    } else {
      waiting
          .computeIfAbsent(partition.copy(), _ -> new ArrayList<>())
          .add(new Waiting(row, placement));
      waitingBytes += heapBytes;
    }
    uncheckedBytes += heapBytes;
    if (uncheckedBytes > SIZE_CHECK_BYTES) {
      uncheckedBytes = 0;
      hasFullFile |= file != null && file.writer.length() > FILE_BYTES_MAX;
    }
    if (waitingBytes > WAITING_BYTES_MAX) {
      flush();
    }
  }

  /// Whether it is time to commit.
  public boolean isFull() {
    return hasFullFile
        || written.size() >= FILES_MAX
        || waiting.size() >= Math.max(FILES_MAX, WAITING_FIELDS_MAX / schema.highestFieldId());
  }

  /// Stores all rows, and returns all files so far.
  public List<DataFile> flush() {
    close();
    waiting.forEach(
        (key, rows) -> {
          OpenFile file = open(key);
          rows.forEach(each -> file.write(each.row, each.placement));
          close();
        });
    waiting.clear();
    waitingBytes = 0;
    return List.copyOf(written);
  }

  /// Closes each open file, also after the failure of another.
  @Override
  public void close() {
    List<OpenFile> files = List.copyOf(open.values());
    open.clear();
    Tasks.foreach(files)
        .noRetry()
        .throwFailureWhenFinished()
        .run(
            file ->
                written.add(
                    WarehouseIo.call(
                        () -> {
                          file.writer.close();
                          return file.writer.toDataFile();
                        })));
  }

  /// Writes the following rows to files for [LongValues].
  void expectLongValues() {
    flush();
    hasLongValues = true;
  }

  private OpenFile open(PartitionKey key) {
    OutputFile out = target.newFile(hasLongValues ? LongValues.SUFFIX : "");
    var file =
        new OpenFile(
            FileNames.id(out.location()),
            WarehouseIo.call(
                () ->
                    Parquet.writeData(out)
                        .schema(schema)
                        .withSpec(spec)
                        .withPartition(key)
                        .setAll(PARQUET)
                        .set(KAFKA_DICTIONARY + ".offset", "false")
                        .set(KAFKA_DICTIONARY + ".key", "false")
                        .set(
                            TableProperties.PARQUET_DICT_SIZE_BYTES,
                            Integer.toString(
                                Math.min(
                                    DICTIONARY_BYTES_MAX,
                                    DICTIONARIES_BYTES_MAX / schema.highestFieldId())))
                        .setAll(hasLongValues ? LongValues.properties(schema) : Map.of())
                        .metricsConfig(MetricsConfig.forTable(target.table()))
                        .createWriterFunc(InternalWriter::createWriter)
                        .build()));
    open.put(key, file);
    return file;
  }

  private static final class OpenFile {
    private final long id;
    private final DataWriter<StructLike> writer;
    private int rowCount;

    OpenFile(long id, DataWriter<StructLike> writer) {
      this.id = id;
      this.writer = writer;
    }

    void write(StructLike row, Placement placement) {
      writer.write(row);
      placement.placed(id, rowCount++);
    }
  }
}
