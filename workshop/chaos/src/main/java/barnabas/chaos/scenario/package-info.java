/// The kinds of chaos test, and the operator actions that run beside the faults.
///
/// Start with [Scenario].
@org.jspecify.annotations.NullMarked
package barnabas.chaos.scenario;
