/// The process that writes topics to their tables (ADR 42). Start with [TableWriter].
@org.jspecify.annotations.NullMarked
package barnabas.tables.writer;
