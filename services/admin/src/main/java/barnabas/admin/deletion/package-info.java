/// Finds out what a deletion or a change of configs would destroy, for the commands and the
/// console. Start with `DeletionChecks`.
@org.jspecify.annotations.NullMarked
package barnabas.admin.deletion;
