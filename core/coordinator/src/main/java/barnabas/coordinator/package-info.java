/// The group coordinator of one `__consumer_offsets` partition. Owned by that partition's loop.
///
/// [GroupCoordinator] is the way in: it has one method for each request and hands it on. Commits
/// and fetches of offsets, descriptions, deletion and expiry are here; both protocols of groups
/// have packages of their own. Below, each package knows only those before it:
///
/// | package | contents |
/// |---|---|
/// | `engine` | runs a state machine over a partition of an internal topic |
/// | `assignment` | topics and assignors |
/// | `state` | what is stored of groups, and the events that change it |
/// | `membership` | what both protocols share |
/// | `classic` | the classic protocol |
/// | `consumer` | the consumer protocol (KIP-848), and migration between the two |
///
/// Every decision is made by a command inside the engine, on the newest state. An answer leaves
/// when everything that it depends on is committed. Time comes from the loop's monotonic clock; the
/// wall clock is written into records, and decides only when an offset expires.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator;
