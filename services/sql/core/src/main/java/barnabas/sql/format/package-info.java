/// Keys and values of records as columns, in ksqlDB's formats.
@org.jspecify.annotations.NullMarked
package barnabas.sql.format;
