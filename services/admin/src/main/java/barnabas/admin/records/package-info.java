/// Reads partitions without a consumer, and finds the schemas that records name.
///
/// Start with [PartitionCursor].
@org.jspecify.annotations.NullMarked
package barnabas.admin.records;
