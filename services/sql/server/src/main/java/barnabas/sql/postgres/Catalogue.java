package barnabas.sql.postgres;

import barnabas.sql.expression.Source;
import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An emulation of PostgreSQL's system catalogue, in which all streams and tables appear as tables
/// of the schema `public`. Owned by one query.
final class Catalogue {
  /// The catalogue tables that are always empty here. They appear to have any requested column.
  static final Set<String> EMPTY =
      Set.of(
          """
          pg_am pg_attrdef pg_collation pg_constraint pg_depend pg_description pg_enum pg_extension
          pg_foreign_table pg_index pg_indexes pg_inherits pg_matviews pg_partitioned_table
          pg_policy pg_publication pg_publication_namespace pg_publication_rel pg_range pg_rewrite
          pg_sequence pg_shdescription pg_statistic_ext pg_trigger pg_views pg_opclass pg_proc
          information_schema.key_column_usage information_schema.referential_constraints
          information_schema.table_constraints information_schema.views\
          """
              .split("\\s+", -1));

  static final Set<String> SCHEMAS = Set.of("pg_catalog", "information_schema");

  private static final long FIRST_OID = 16_384;
  private static final int OIDS = 1 << 30;

  private final Settings settings;
  private final List<String> cursors;
  private final Supplier<List<Source>> visible;
  private final Map<Relation, List<List<@Nullable Object>>> filled = new EnumMap<>(Relation.class);
  private @Nullable Map<Long, Source> sources;

  Catalogue(Settings settings, List<String> cursors, Supplier<List<Source>> visible) {
    this.settings = settings;
    this.cursors = cursors;
    this.visible = visible;
  }

  /// Whether a statement reads the catalogue, or reads nothing and calls one of its functions.
  static boolean isAskedBy(List<Token> tokens) {
    boolean reads = false;
    boolean calls = false;
    for (var in = new Tokens(tokens); !in.atEnd(); ) {
      Token token = in.next();
      if (token.is("from") || token.is("join")) {
        reads = true;
        if (isOwn(in.peek(), in.peek(1))) {
          return true;
        }
      } else if (token.kind() == Token.Kind.WORD) {
        calls |= CatalogueFunctions.isOwn(token.text(), in.peek().is("("));
      }
    }
    return calls && !reads && tokens.getFirst().is("select");
  }

  List<List<@Nullable Object>> rows(Relation relation) {
    return filled.computeIfAbsent(relation, this::fill);
  }

  /// By their OIDs, which come from their names, so that they are stable from one query to the
  /// next.
  Map<Long, Source> sources() {
    if (sources == null) {
      sources = new LinkedHashMap<>();
      for (Source source : visible.get()) {
        long oid = FIRST_OID + Math.floorMod(source.name().hashCode(), OIDS);
        while (sources.putIfAbsent(oid, source) != null) {
          oid++;
        }
      }
    }
    return sources;
  }

  private static boolean isOwn(Token first, Token second) {
    String name = first.isName() ? first.text() : "";
    return second.is(".")
        ? SCHEMAS.contains(name)
        : EMPTY.contains(name) || Relation.named(name) != null;
  }

  private List<List<@Nullable Object>> fill(Relation relation) {
    var out = new Filling(new ArrayList<>(), relation.constants());
    String database = settings.database();
    switch (relation) {
      case PG_NAMESPACE -> {
        out.add(11L, "pg_catalog");
        out.add(2_200L, "public");
      }
      case SCHEMATA -> {
        out.add(database, "pg_catalog", settings.user());
        out.add(database, "public", settings.user());
      }
      case PG_DATABASE -> out.add(database);
      case PG_TABLESPACE -> out.add("pg_default");
      case PG_SETTINGS -> settings.all().forEach((name, value) -> out.add(name, value));
      case PG_CURSORS -> cursors.forEach(name -> out.add(name));
      case PG_TYPE -> {
        for (PgType type : PgType.values()) {
          String name = type.shortName();
          out.add((long) type.oid, name, (long) type.bytes, name + "in", type.category());
        }
      }
      case PG_CLASS ->
          sources().forEach((oid, it) -> out.add(oid, name(it), (long) it.columns().size()));
      case PG_TABLES -> sources().forEach((_, it) -> out.add(name(it), settings.user()));
      case TABLES ->
          sources().forEach((_, it) -> out.add(database, "public", name(it), "BASE TABLE"));
      case PG_ATTRIBUTE -> sources().forEach((oid, it) -> addAttributes(out, oid, it));
      case COLUMNS -> sources().forEach((_, it) -> addColumns(out, it));
    }
    return out.rows;
  }

  private static void addAttributes(Filling out, long oid, Source source) {
    long number = 0;
    for (Source.Column column : source.columns()) {
      PgType type = PgType.of(column.type());
      long modifier = PgType.modifier(column.type());
      String name = Rows.shown(column.name());
      out.add(oid, name, ++number, (long) type.oid, modifier, (long) type.bytes, "", "", "");
    }
  }

  private void addColumns(Filling out, Source source) {
    long number = 0;
    for (Source.Column column : source.columns()) {
      PgType type = PgType.of(column.type());
      SqlType.Decimal decimal = column.type() instanceof SqlType.Decimal it ? it : null;
      out.add(
          settings.database(),
          "public",
          name(source),
          Rows.shown(column.name()),
          ++number,
          type.title,
          type.shortName(),
          decimal == null ? null : Long.valueOf(decimal.precision()),
          decimal == null ? null : Long.valueOf(decimal.scale()));
    }
  }

  private static String name(Source source) {
    return Rows.shown(source.name());
  }

  private record Filling(List<List<@Nullable Object>> rows, List<@Nullable Object> constants) {
    void add(@Nullable Object... values) {
      List<@Nullable Object> row = new ArrayList<>(Arrays.asList(values));
      row.addAll(constants);
      rows.add(row);
    }
  }
}
