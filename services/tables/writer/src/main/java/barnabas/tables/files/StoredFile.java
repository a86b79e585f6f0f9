package barnabas.tables.files;

import barnabas.admin.text.ToolFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.mapping.NameMappingParser;
import org.apache.iceberg.parquet.ParquetReader;
import org.apache.iceberg.util.ContentFileUtil;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.conf.PlainParquetConfiguration;

/// A data file of a snapshot, with the delete files that apply to it.
public record StoredFile(Table table, DataFile data, List<DeleteFile> deletes) {
  long id() {
    return FileNames.id(data.location());
  }

  /// Other engines may write other formats, and equality deletes.
  public boolean isReadable() {
    return data.format() == FileFormat.PARQUET
        && deletes.stream()
            .allMatch(
                each ->
                    each.content() == FileContent.POSITION_DELETES
                        && each.format() == FileFormat.PARQUET);
  }

  /// @throws ToolFailure unless it [#isReadable]
  public void requireReadable() {
    if (!isReadable()) {
      throw new ToolFailure(
          "another program has written equality deletes, or files that are not Parquet; have it rewrite "
              + data.location());
    }
  }

  /// The delete files that concern no other data file.
  List<DeleteFile> ownDeletes() {
    return deletes.stream().filter(ContentFileUtil::isFileScoped).toList();
  }

  long deletedCount() {
    return ownDeletes().stream().mapToLong(DeleteFile::recordCount).sum();
  }

  /// The rows that some of its delete files name.
  BitSet deletedBy(List<DeleteFile> files) {
    var rows = new BitSet();
    for (DeleteFile file : files) {
      boolean own = ContentFileUtil.isFileScoped(file);
      var columns =
          own
              ? new Schema(MetadataColumns.DELETE_FILE_POS)
              : new Schema(MetadataColumns.DELETE_FILE_POS, MetadataColumns.DELETE_FILE_PATH);
      read(
          file,
          columns,
          () -> false,
          (row, _) -> {
            if (own || data.location().equals(row.get(1, String.class))) {
              rows.set(Math.toIntExact(row.get(0, Long.class)));
            }
          });
    }
    return rows;
  }

  /// Visits the rows that are not deleted, with their positions, and returns their number.
  public long forEachRow(Schema projection, ObjIntConsumer<StructLike> visitor) {
    return forFirstRows(projection, Long.MAX_VALUE, visitor);
  }

  /// As [#forEachRow], but stops after `rowsMax` rows.
  long forFirstRows(Schema projection, long rowsMax, ObjIntConsumer<StructLike> visitor) {
    BitSet deleted = deletedBy(deletes);
    long[] count = {0};
    read(
        data,
        projection,
        () -> count[0] >= rowsMax,
        (row, position) -> {
          if (!deleted.get(position)) {
            visitor.accept(row, position);
            count[0]++;
          }
        });
    return count[0];
  }

  /// Verifies the pages, since a merge would give damaged rows new checksums.
  private void read(
      ContentFile<?> file,
      Schema projection,
      BooleanSupplier hasEnough,
      ObjIntConsumer<StructLike> visitor) {
    int position = 0;
    var options =
        ParquetReadOptions.builder(new PlainParquetConfiguration())
            .usePageChecksumVerification()
            .build();
    try (var rows =
        new ParquetReader<StructLike>(
            table.io().newInputFile(file.location(), file.fileSizeInBytes()),
            projection,
            options,
            stored -> InternalReader.create(projection, stored),
            table.properties().get(TableProperties.DEFAULT_NAME_MAPPING) instanceof String mapping
                ? NameMappingParser.fromJson(mapping)
                : null,
            Expressions.alwaysTrue(),
            false,
            true)) {
      for (StructLike row : rows) {
        visitor.accept(row, position++);
        if (hasEnough.getAsBoolean()) {
          return;
        }
      }
    } catch (IOException | RuntimeException e) {
      throw new UncheckedIOException(new IOException("failed while reading " + file.location(), e));
    }
    ValidationException.check(position == file.recordCount(), "%s has lost rows", file.location());
  }
}
