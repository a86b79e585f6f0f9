package barnabas.sql.postgres;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType.Simple;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL catalogue tables that have rows here.
///
/// Each is defined by its list of columns. The suffix `#` marks a number and `?` a boolean. A value
/// after `=` is constant for all rows, and an empty one is NULL. The columns without `=` come
/// first, and [Catalogue] fills them.
enum Relation {
  PG_NAMESPACE("oid# nspname nspowner#=10 nspacl="),
  PG_CLASS(
      """
      oid# relname relnatts# relnamespace#=2200 relkind=r relowner#=10 relam#=0 reltype#=0
      reloftype#=0 reltablespace#=0 reltoastrelid#=0 reltuples#=-1 relpages#=0 relchecks#=0
      relhasindex?=f relhasrules?=f relhastriggers?=f relhassubclass?=f relrowsecurity?=f
      relforcerowsecurity?=f relispartition?=f relisshared?=f relispopulated?=t relpersistence=p
      relreplident=d relacl= reloptions= relpartbound=
      """),
  PG_ATTRIBUTE(
      """
      attrelid# attname attnum# atttypid# atttypmod# attlen# attidentity attgenerated
      attcompression attnotnull?=f attisdropped?=f atthasdef?=f attislocal?=t attndims#=0
      attinhcount#=0 attcollation#=0 attstattarget#=-1 attstorage=p attacl= attoptions=
      attfdwoptions=
      """),
  PG_TYPE(
      """
      oid# typname typlen# typinput typcategory typnamespace#=11 typowner#=10 typtype=b
      typnotnull?=f typisdefined?=t
      typbasetype#=0 typtypmod#=-1 typelem#=0 typarray#=0 typrelid#=0 typcollation#=0 typdelim=,
      typstorage=p typdefault=
      """),
  PG_DATABASE(
      """
      datname oid#=1 datdba#=10 encoding#=6 datcollate=C datctype=C datlocprovider=c
      datallowconn?=t datistemplate?=f datconnlimit#=-1 dattablespace#=1663 daticulocale= datacl=
      """),
  PG_TABLESPACE("spcname oid#=1663 spcowner#=10"),
  PG_SETTINGS("name setting"),
  PG_CURSORS("name is_scrollable?=f"),
  PG_TABLES(
      """
      tablename tableowner schemaname=public tablespace= hasindexes?=f hasrules?=f hastriggers?=f
      rowsecurity?=f
      """),
  SCHEMATA("catalog_name schema_name schema_owner"),
  TABLES("table_catalog table_schema table_name table_type is_insertable_into=NO"),
  COLUMNS(
      """
      table_catalog table_schema table_name column_name ordinal_position# data_type udt_name
      numeric_precision# numeric_scale# is_nullable=YES column_default= character_maximum_length#=
      """);

  private final String definition;

  Relation(String definition) {
    this.definition = definition.strip();
  }

  static @Nullable Relation named(String name) {
    for (Relation relation : values()) {
      String own = relation.name().toLowerCase(Locale.ROOT);
      if (name.equals(own.startsWith("pg_") ? own : "information_schema." + own)) {
        return relation;
      }
    }
    return null;
  }

  List<Field> columns() {
    return Arrays.stream(definition.split("\\s+", -1)).map(Relation::column).toList();
  }

  /// The values that follow those of each row.
  List<@Nullable Object> constants() {
    List<@Nullable Object> values = new ArrayList<>();
    for (String column : definition.split("\\s+", -1)) {
      String value = column.substring(column.indexOf('=') + 1);
      if (value.isEmpty()) {
        values.add(null);
      } else if (column.contains("=")) {
        values.add(CatalogueValues.as(column(column).type(), value));
      }
    }
    return values;
  }

  private static Field column(String text) {
    return new Field(
        text.split("[#?=]", -1)[0],
        text.contains("#") ? Simple.BIGINT : text.contains("?") ? Simple.BOOLEAN : Simple.STRING);
  }
}
