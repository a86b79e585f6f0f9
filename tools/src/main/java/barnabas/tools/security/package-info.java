/// The commands for users, ACLs and the initial TLS set-up.
///
/// Start with [AclsCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.security;
