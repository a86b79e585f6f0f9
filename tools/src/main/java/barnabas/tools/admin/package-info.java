/// The commands for topics, configs, groups, offsets, quotas and transactions.
///
/// Start with [TopicsCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.admin;
