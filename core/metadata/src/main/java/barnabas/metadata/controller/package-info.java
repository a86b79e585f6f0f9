/// The active controller: executes commands, tracks broker heartbeats, fences brokers and schedules
/// leader elections.
///
/// Start with [Controller].
@org.jspecify.annotations.NullMarked
package barnabas.metadata.controller;
