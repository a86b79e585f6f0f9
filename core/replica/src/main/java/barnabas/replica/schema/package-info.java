/// The messages between brokers and the records of tiered storage, generated from
/// `src/main/schema`.
///
/// Start with [Poll], in which a follower opens streams and reports its progress, and [Delivery],
/// in which the leader sends records. A repair asks with [CopyWanted], and gets [CopyGiven]. In the
/// object store, a [Manifest] lists a partition's objects, and a [Footer] indexes one object.
@org.jspecify.annotations.NullMarked
package barnabas.replica.schema;
