package barnabas.sql.service;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Job;
import barnabas.sql.engine.Wait;
import barnabas.sql.format.Codec;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Format;
import barnabas.sql.plan.Jobs;
import barnabas.sql.plan.Sources;
import barnabas.sql.service.Catalog.Entry;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.service.Catalog.SourceEntry;
import barnabas.sql.service.Catalog.TypeEntry;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Statement;
import barnabas.sql.type.Field;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the values of the catalogue's records (docs/format/sql.md).
final class CatalogFormat {
  private static final SqlType TEXTS = new SqlType.ArrayOf(Simple.STRING);
  private static final int VERSION = 1;

  private static final Codec CODEC =
      Codecs.of(
          new Format("JSON", ',', true),
          List.of(
              new Field("version", Simple.INTEGER),
              new Field("owner", Simple.STRING),
              new Field("statements", TEXTS),
              new Field("starts", TEXTS),
              new Field("paused", Simple.BOOLEAN),
              new Field("sequence", Simple.BIGINT),
              new Field("upstream", TEXTS),
              new Field("host", Simple.STRING)));

  private CatalogFormat() {}

  static ByteBuffer write(Entry entry) {
    return requireNonNull(CODEC.write(values(entry)));
  }

  static ByteBuffer writeSequence(long sequence) {
    return requireNonNull(
        CODEC.write(new Object[] {VERSION, null, null, null, null, sequence, null, null}));
  }

  /// @throws RuntimeException if the value is not readable
  static Entry read(String key, ByteBuffer value) {
    return entry(key, fields(value));
  }

  /// @throws RuntimeException if the value is not readable
  static long readSequence(ByteBuffer value) {
    return Packed.at(fields(value), 5, Long.class);
  }

  private static @Nullable Object[] fields(ByteBuffer value) {
    @Nullable Object[] values = CODEC.read(value);
    if (!Objects.equals(values[0], VERSION)) {
      throw SqlRefusal.invalid(
          "it has the version " + values[0] + ", and this release reads " + VERSION);
    }
    return values;
  }

  private static @Nullable Object[] values(Entry entry) {
    return switch (entry) {
      case SourceEntry it ->
          new Object[] {
            VERSION,
            it.owner(),
            List.of(Sources.text(it.source()), it.statement()),
            null,
            null,
            null,
            null,
            null
          };
      case TypeEntry it ->
          new Object[] {
            VERSION,
            it.owner(),
            Jobs.definitions(Map.of(it.name(), it.type())),
            null,
            null,
            null,
            null,
            null
          };
      case QueryEntry it ->
          new Object[] {
            VERSION,
            it.owner(),
            it.job().statements(),
            it.job().starts(),
            it.paused(),
            null,
            Wait.encode(it.job().upstream()),
            it.host()
          };
    };
  }

  private static Entry entry(String key, @Nullable Object[] values) {
    List<String> statements = texts(values[2]);
    String owner = String.valueOf(values[1]);
    if (key.startsWith("source/")) {
      return new SourceEntry(Sources.parse(statements.get(0)), statements.get(1), owner);
    } else if (key.startsWith("query/")) {
      var job =
          new Job(
              key.substring("query/".length()),
              statements,
              true,
              texts(values[3]),
              values[6] == null ? List.of() : Wait.decode(texts(values[6])));
      return new QueryEntry(
          job,
          Jobs.parse(job),
          Boolean.TRUE.equals(values[4]),
          owner,
          values[7] instanceof String host ? host : "");
    }
    var type = (Statement.CreateType) Parser.parse(statements.getFirst(), Map.of());
    return new TypeEntry(type.name(), type.type(), owner);
  }

  private static List<String> texts(@Nullable Object list) {
    return ((List<?>) requireNonNull(list)).stream().map(String.class::cast).toList();
  }
}
