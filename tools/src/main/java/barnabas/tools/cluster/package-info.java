/// The commands for cluster status, leader elections, rolling restarts and upgrades.
///
/// Start with [StatusCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.cluster;
