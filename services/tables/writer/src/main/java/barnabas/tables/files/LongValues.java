package barnabas.tables.files;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/// Bounds the heap for files with long strings or binary values. Until a file is closed, Parquet
/// keeps the whole minimum and maximum of each column in each row group. And a reader has an
/// uncompressed page of each column.
final class LongValues {
  /// In the names of such files.
  static final String SUFFIX = "-long";

  private LongValues() {}

  static boolean areIn(StoredFile file) {
    return FileNames.of(file.data().location()).contains(SUFFIX);
  }

  static boolean areIn(@Nullable Object value, int lengthMax) {
    return switch (value) {
      case CharSequence text -> text.length() > lengthMax;
      case ByteBuffer bytes -> bytes.remaining() > lengthMax;
      case StructLike row ->
          IntStream.range(0, row.size()).anyMatch(i -> areIn(row.get(i, Object.class), lengthMax));
      case Collection<?> all -> all.stream().anyMatch(each -> areIn(each, lengthMax));
      case Map<?, ?> map -> areIn(map.keySet(), lengthMax) || areIn(map.values(), lengthMax);
      case null, default -> false;
    };
  }

  /// For Parquet's writer.
  static Map<String, String> properties(Schema schema) {
    Map<String, String> properties = new HashMap<>();
    properties.put(TableProperties.PARQUET_ROW_GROUP_SIZE_TRACK_UNCOMPRESSED, "true");
    for (Types.NestedField field : TypeUtil.indexById(schema.asStruct()).values()) {
      if (field.type() instanceof Types.StringType || field.type() instanceof Types.BinaryType) {
        String name = schema.findColumnName(field.fieldId());
        properties.put(TableProperties.PARQUET_COLUMN_STATS_ENABLED_PREFIX + name, "false");
        properties.put(TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + name, "false");
      }
    }
    return properties;
  }
}
