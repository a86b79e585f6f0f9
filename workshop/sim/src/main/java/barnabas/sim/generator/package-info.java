/// Generates a scenario from a seed.
///
/// Start with [ScenarioGenerator].
@org.jspecify.annotations.NullMarked
package barnabas.sim.generator;
