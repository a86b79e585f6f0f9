/// Records what clients send and receive, and passes each observation to the checkers.
///
/// Start with [History].
@org.jspecify.annotations.NullMarked
package barnabas.sim.history;
