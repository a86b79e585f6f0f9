/// Runs the group and transaction coordinators on the partitions of their internal topics, and
/// carries transaction markers and verifications between brokers.
///
/// Start with [Coordinators].
@org.jspecify.annotations.NullMarked
package barnabas.broker.coordination;
