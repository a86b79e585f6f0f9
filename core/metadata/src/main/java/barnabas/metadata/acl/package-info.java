/// Access control lists with Kafka's rules (KIP-11, KIP-140, KIP-290).
///
/// An [Acl] allows or denies a principal an [Operation] on the resources of a [ResourcePattern].
/// [Acls] are all those of a cluster. [AccessPolicy#decide] answers whether somebody may do
/// something, and why.
///
/// All types are values and all functions are pure, so brokers and tools come to the same answers.
@org.jspecify.annotations.NullMarked
package barnabas.metadata.acl;
