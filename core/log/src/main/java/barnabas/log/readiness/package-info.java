/// The types with which a caller asks whether a log must be loaded before an operation. An idle log
/// keeps only a summary in memory, and its loop must not wait for the disk while the rest is read.
///
/// Start with [Need], which names the intended operation. `PartitionLog.readiness` answers with a
/// [Readiness]: ready, a short wait or a long wait. A caller that has to wait passes a callback to
/// `PartitionLog.whenReady`. The answer depends on the operation. For example, a small log can take
/// a small append without a folder, but must get a folder before a transaction.
@org.jspecify.annotations.NullMarked
package barnabas.log.readiness;
