/// Access control lists with Kafka's rules (KIP-11, KIP-140, KIP-290).
///
/// Start with [AccessPolicy#decide], which authorizes an operation and gives the reason. An [Acl]
/// allows or denies a principal an [Operation] on the resources of a [ResourcePattern]. [Acls]
/// holds all ACLs of a cluster.
///
/// All types are immutable and all functions are pure, so brokers and tools reach the same
/// decisions.
@org.jspecify.annotations.NullMarked
package barnabas.metadata.acl;
