/// The requests, results and settings that handlers and coordinators exchange with a partition.
///
/// Start with [AppendRequest].
@org.jspecify.annotations.NullMarked
package barnabas.replica.model;
