/// Browses, searches and converts records. Start with [RecordScan].
@org.jspecify.annotations.NullMarked
package barnabas.console.records;
