/// Runs one scenario to a verdict, and shrinks a scenario that fails.
///
/// Start with [Run].
@org.jspecify.annotations.NullMarked
package barnabas.sim.run;
