package barnabas.connect.worker;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables and one publication, as read from PostgreSQL's catalogue.
///
/// @param publication null if there is none of that name
record PostgresCatalogue(List<Table> tables, @Nullable Publication publication) {
  // to_jsonb reads the columns that older versions lack.
  private static final String PUBLICATION =
      """
      SELECT concat(CASE WHEN NOT pubinsert THEN 'c' END, CASE WHEN NOT pubupdate THEN 'u' END,
          CASE WHEN NOT pubdelete THEN 'd' END, CASE WHEN NOT pubtruncate THEN 't' END),
        (to_jsonb(p) ->> 'pubviaroot')::boolean
      FROM pg_publication p WHERE pubname = ?
      """;

  private static final String TABLES =
      """
      WITH RECURSIVE types AS (
        SELECT t.oid, CASE WHEN 'e' IN (t.typtype, e.typtype) THEN 'text' ELSE t.typname END AS base
        FROM pg_type t LEFT JOIN pg_type e ON e.oid = t.typelem WHERE t.typtype <> 'd'
        UNION ALL SELECT d.oid, base FROM pg_type d JOIN types ON types.oid = d.typbasetype),
      published AS MATERIALIZED (
        SELECT schemaname, tablename, to_jsonb(p) AS facts FROM pg_publication_tables p WHERE pubname = ?)
      SELECT nspname, relname, format('%I.%I', nspname, relname) AS quoted,
        coalesce(pg_partition_root(c.oid)::oid, c.oid) AS root, relispartition,
        relkind = 'p' AS partitioned, relpersistence = 'u' AS unlogged,
        relkind = 'r' AND c.oid IN (SELECT inhparent FROM pg_inherits) AS inherited,
        facts IS NOT NULL AS published, facts ->> 'rowfilter' IS NOT NULL AS filtered,
        NOT k.indimmediate AS deferrable, relreplident = 'i' AND NOT k.indisreplident AS keyless,
        row_security_active(c.oid) AND (
          SELECT bool_or(polpermissive AND passes) AND bool_and(polpermissive OR passes)
          FROM pg_policy, coalesce(pg_get_expr(polqual, polrelid) = 'true', false) passes
          WHERE polrelid = c.oid AND polcmd IN ('r', '*') AND EXISTS (
            SELECT FROM unnest(polroles) r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END)
        ) IS NOT TRUE AS hidden, columns.*
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        LEFT JOIN published ON (schemaname, tablename) = (nspname, relname)
        LEFT JOIN pg_index k ON indrelid = c.oid AND indisprimary,
        LATERAL (
          SELECT array_agg(attname::text) FILTER (WHERE attndims > 1) AS nested,
            array_agg(attname::text) FILTER (WHERE atttypid IN (SELECT oid FROM types WHERE base !~ ?)) AS unknown,
            array_agg(attname::text) FILTER (WHERE atttypid IN (SELECT oid FROM types WHERE base ~ ?)) AS unsent,
            array_agg(attname::text) FILTER (WHERE attgenerated = '' AND NOT listed) AS unlisted,
            array_agg(attname::text) FILTER (WHERE attgenerated <> ''
              AND (listed AND current_setting('server_version_num')::int >= 180000) IS NOT TRUE) AS generated
          FROM pg_attribute, jsonb_exists(facts -> 'attnames', attname) listed
          WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) columns
      WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND relname <> 'spatial_ref_sys'
        AND nspname NOT IN ('pg_catalog', 'information_schema')
      ORDER BY nspname, relname
      """;

  /// The types of which Debezium sends single values, but no arrays.
  private static final String SINGLE_TYPES = "name|xml|point|money|interval|varbit";

  /// The types of which Debezium also sends arrays. An array's type begins with `_`.
  private static final String TYPES =
      "bool|bytea|char|bpchar|varchar|text|int[248]|float[48]|numeric|oid|(int2|oid|ts)vector|bit|uuid"
          + "|jsonb?|date|time(stamp)?(tz)?|inet|cidr|macaddr8?|lseg|path|box|polygon|line|circle"
          + "|(int[48]|num|ts|tstz|date)range|hstore|ltree|citext|isbn|geometry|geography";

  private static final String KNOWN_TYPES =
      "^(_?(%s|%s)|vector|halfvec|sparsevec)$".formatted(TYPES, SINGLE_TYPES);
  private static final String UNSENT_TYPES = "^_(%s|refcursor)$".formatted(SINGLE_TYPES);

  /// @param omitted the operations that it does not publish, in the letters of Debezium
  record Publication(String omitted, boolean usesRoot) {}

  /// @param name `SCHEMA.TABLE`, as Debezium's lists match it
  /// @param quoted the same for SQL
  /// @param root the same for a partitioned table and all its partitions
  /// @param isKeyless whether the log lacks the primary key of a deleted row
  /// @param hidesRows whether row-level security limits the connector's role
  /// @param nested the columns that are declared as arrays of several dimensions
  /// @param unknown the columns that Debezium sends only with `include.unknown.datatypes`
  /// @param unsent the columns whose type Debezium never sends
  /// @param unlisted the columns that the publication's column list omits
  /// @param generated the generated columns that are not published
  record Table(
      String schema,
      String name,
      String quoted,
      long root,
      boolean isPartition,
      boolean isPartitioned,
      boolean isUnlogged,
      boolean isInherited,
      boolean isPublished,
      boolean hasRowFilter,
      boolean hasDeferrableKey,
      boolean isKeyless,
      boolean hidesRows,
      List<String> nested,
      List<String> unknown,
      List<String> unsent,
      List<String> unlisted,
      List<String> generated) {}

  static PostgresCatalogue read(PluginDatabase database, String publication) throws SQLException {
    List<Publication> found =
        database.query(
            PUBLICATION, row -> new Publication(row.getString(1), row.getBoolean(2)), publication);
    return new PostgresCatalogue(
        database.query(TABLES, PostgresCatalogue::table, publication, KNOWN_TYPES, UNSENT_TYPES),
        found.isEmpty() ? null : found.getFirst());
  }

  private static Table table(ResultSet row) throws SQLException {
    return new Table(
        row.getString("nspname"),
        row.getString("nspname") + "." + row.getString("relname"),
        row.getString("quoted"),
        row.getLong("root"),
        row.getBoolean("relispartition"),
        row.getBoolean("partitioned"),
        row.getBoolean("unlogged"),
        row.getBoolean("inherited"),
        row.getBoolean("published"),
        row.getBoolean("filtered"),
        row.getBoolean("deferrable"),
        row.getBoolean("keyless"),
        row.getBoolean("hidden"),
        names(row, "nested"),
        names(row, "unknown"),
        names(row, "unsent"),
        names(row, "unlisted"),
        names(row, "generated"));
  }

  private static List<String> names(ResultSet row, String column) throws SQLException {
    var array = row.getArray(column);
    return array == null ? List.of() : List.of((String[]) array.getArray());
  }
}
