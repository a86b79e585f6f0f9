/// Real broker and client processes, their disks and network, and the proxy that records their
/// traffic.
///
/// Start with [BrokerProcess].
@org.jspecify.annotations.NullMarked
package barnabas.chaos.process;
