/// Turns records into rows, and their schemas into columns. A value that does not fit causes a
/// `DataException`. Start with [RecordReader].
@org.jspecify.annotations.NullMarked
package barnabas.tables.columns;
