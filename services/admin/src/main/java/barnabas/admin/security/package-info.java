/// A running cluster's users and ACLs.
///
/// Start with [ClusterAcls].
@org.jspecify.annotations.NullMarked
package barnabas.admin.security;
