package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.objects.StoreUrl;
import barnabas.record.Record;
import barnabas.schemas.Schemas;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.data.DataCodec;
import barnabas.schemas.data.DataOption;
import barnabas.schemas.data.ReadReport;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import barnabas.sql.format.SchemaCodec;
import barnabas.tables.catalog.Warehouse;
import barnabas.tables.columns.Datum;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.columns.Row;
import barnabas.tables.columns.SchemaMerge;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.RowFiles;
import barnabas.tables.files.WarehouseIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.parquet.Parquet;
import org.jspecify.annotations.Nullable;

/// Fuzzes the path from records to the Parquet files of one table. An input has pairs of a schema
/// and a value. A schema is `A` and Avro, `P` and Protobuf, a list of JSON columns, or empty for
/// Connect's envelope. A record may be rejected, but an accepted one must be written and read back:
/// otherwise it would stop its table.
final class RowTarget implements Target {
  private final SimWorld world = new SimWorld(1);
  private final ReflectiveParser rejection =
      new ReflectiveParser(
          "barnabas.tables.writer.RowMapper",
          "attempt",
          Record.class,
          ReadReport.class,
          Runnable.class);

  private record Converted(Schema schema, Row row) {}

  @Override
  public List<byte[]> seeds() {
    return List.of(
        seed(
            "a INT, b DECIMAL(4,2), c MAP<STRING,ARRAY<DOUBLE>>, d STRUCT<`e.f` TIMESTAMP, g BYTES>",
            "{'a':1,'b':1.5,'c':{'k':[1e3,null]},'d':{'e.f':'2020-01-01T00:00:00Z','g':'AA=='}}",
            "a BIGINT, t DATE, s STRING",
            "{'a':2,'t':'2020-01-01','s':'\\ud83d\\ude00'}"),
        seed(
            "",
            """
            {'schema':{'type':'struct','fields':[{'field':'a','type':'float'},
            {'field':'A','type':'int64','name':'io.debezium.time.MicroTime'},
            {'field':'m','type':'map','keys':{'type':'int8'},'values':{'type':'struct','fields':[]}},
            {'field':'d','type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}}]},
            'payload':{'a':1.5,'A':1,'m':[[1,{}]],'d':'AQ=='}}"""),
        seed(
            """
            A{'type':'record','name':'r','fields':[{'name':'a','type':['null','int','r']},
            {'name':'b','type':{'type':'array','items':'string'}},
            {'name':'d','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}}]}""",
            "\2\2\2\2x\0\2\1"),
        seed(
            "Psyntax='proto3'; message M {uint64 a=1; map<string,M> b=2; oneof o {string c=3; float d=4;}}",
            "\10\1\22\5\12\1k\22\0\32\1x"));
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    PartitionSpec days =
        PartitionSpec.builderFor(KafkaColumns.ROWS)
            .day(KafkaColumns.TIMESTAMP, KafkaColumns.DAY)
            .build();
    TableMetadata table =
        TableMetadata.newTableMetadata(KafkaColumns.ROWS, days, "s3://simulated/t", Map.of());
    List<byte[]> parts = Inputs.split(input);
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      var record = new Record(i, 0, null, ByteBuffer.wrap(parts.get(i + 1)), List.of());
      if (!(convert(table, new String(parts.get(i), UTF_8), record)
          instanceof Converted(Schema schema, Row row))) {
        return false;
      }
      table =
          TableMetadata.buildFrom(table).setCurrentSchema(schema, schema.highestFieldId()).build();
      row.set(0, KafkaColumns.of(0, record, null, true));
      write(table, row);
    }
    return true;
  }

  private @Nullable Converted convert(TableMetadata table, String schema, Record record) {
    boolean registered = schema.startsWith("A") || schema.startsWith("P");
    RecordReader reader;
    try {
      reader = new RecordReader("t", null, registered ? "" : schema, ChronoUnit.MILLIS);
    } catch (ToolFailure _) {
      return null;
    }
    List<Converted> results = new ArrayList<>();
    Runnable decoding =
        () -> {
          Datum datum =
              requireNonNull(registered ? decode(schema, record) : reader.read(record, false));
          var merged = SchemaMerge.of(table.schema(), table.lastColumnId(), datum.schema());
          results.add(
              new Converted(
                  merged.schema(), merged.converter().apply(requireNonNull(datum.value()))));
        };
    var _ = rejection.parse(Set.of(RegistryException.class), record, new ReadReport(), decoding);
    return results.isEmpty() ? null : results.getFirst();
  }

  /// As [RecordReader] does with a schema from the registry.
  private static Datum decode(String text, Record record) {
    SchemaType type = text.startsWith("A") ? SchemaType.AVRO : SchemaType.PROTOBUF;
    ParsedSchema schema = Schemas.parse(new SchemaSource(type, text.substring(1)));
    Set<DataOption> options = EnumSet.copyOf(SchemaCodec.OPTIONS);
    options.add(DataOption.REPORT_LOSSES);
    DataCodec codec = DataCodec.of(schema, schema.codec(null), options);
    return new Datum(codec.schema(), codec.read(requireNonNull(record.value())));
  }

  private void write(TableMetadata table, Row row) throws IOException {
    var io =
        new WarehouseIo(
            new Warehouse(StoreUrl.parse("s3://simulated"), new SimObjectStore(world)),
            Path.of("target"));
    Schema schema = SchemaParser.fromJson(SchemaParser.toJson(table.schema()));
    try (var pinned =
            (PinnedTable)
                ReflectiveParser.create(
                    PinnedTable.class.getName(),
                    "t",
                    new StaticTableOperations(table, io, null),
                    io);
        var files = new RowFiles(pinned)) {
      files.write(row, 0, RowFiles.Placement.NONE);
      try (var rows =
          Parquet.read(io.newInputFile(files.flush().getFirst().location()))
              .project(schema)
              .createReaderFunc(type -> InternalReader.create(schema, type))
              .<StructLike>build()) {
        Invariants.require(rows.iterator().next().size() == row.size(), "a row is read back");
      }
    }
  }

  private static byte[] seed(String... parts) {
    return Inputs.join(
        Stream.of(parts).map(part -> part.replace('\'', '"')).toArray(String[]::new));
  }
}
