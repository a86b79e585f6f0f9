/// The group coordinator of one `__consumer_offsets` partition. Owned by that partition's loop.
///
/// Start with [GroupCoordinator], which has one method for each request. This package handles
/// offset commits and fetches, descriptions, deletion and expiry; each group protocol has its own
/// package. Each package below depends only on those before it:
///
/// | package | contents |
/// |---|---|
/// | `engine` | runs a state machine over a partition of an internal topic |
/// | `assignment` | topics and assignors |
/// | `state` | the stored state of groups, and the events that change it |
/// | `membership` | code shared by both protocols |
/// | `classic` | the classic protocol |
/// | `consumer` | the consumer protocol (KIP-848), and migration between the two |
///
/// Every decision is made by a command inside the engine, on the latest state. A response is sent
/// when all state that it depends on is committed. Timeouts use the loop's monotonic clock; the
/// wall clock is written into records, and decides only when an offset expires.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator;
