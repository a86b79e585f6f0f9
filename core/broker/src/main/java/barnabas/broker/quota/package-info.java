/// Quotas on the rates at which clients produce, fetch and send requests, and at which an address
/// opens connections (KIP-13, KIP-124, KIP-219, KIP-257, KIP-612).
///
/// Start with [Quotas], of which each loop has one. The limits are in the cluster's metadata. An
/// entity's usage is measured on one loop, chosen by its name, whichever loops its connections are
/// on. Clients without a quota cause no messages between loops. A client above its quota still gets
/// its response, with a throttle time, and its connection is not read for that time. This package
/// does not interpret requests.
@org.jspecify.annotations.NullMarked
package barnabas.broker.quota;
