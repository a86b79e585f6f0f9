/// The requests, results and settings that handlers and coordinators exchange with a partition.
/// These types are in a package of their own so that the leader, the follower and their callers can
/// share them without depending on each other.
///
/// Start with [AppendRequest]. A refusal is an answer with the protocol's error code, not an
/// exception. Answers arrive on the partition's loop, possibly before the call returns.
///
/// ```
/// operation       request         result
/// Produce         AppendRequest   AppendAnswer, given to an AppendListener
/// Fetch           ReadRequest     ReadAnswer
/// ListOffsets                     ListedOffset
/// DeleteRecords                   DeletedRecords
/// import          ImportRequest   ImportAnswer
/// ```
///
/// A fetch that finds too few records waits with a [Watch], which runs once when the high watermark
/// advances. A coordinator learns of leadership changes and commits through a [PartitionListener].
///
/// [Leadership] is a partition's leader, replicas and ISR according to the metadata, and
/// [PartitionSettings] has its configs. [Placement] assigns partitions to loops by a pure function,
/// so every loop finds a partition's owner without a shared table. [Logs], [Verifier] and
/// [SchemaValidator] are services that a partition needs from the rest of the broker.
@org.jspecify.annotations.NullMarked
package barnabas.replica.model;
