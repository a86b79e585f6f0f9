/// Mutation testing for the checkers. Each mutant is a build of the product with one safeguard
/// removed, and the test counts the seeds until a checker detects it. Start with [Safeguard].
///
/// A [barnabas.sim.mutant.Safeguard] describes a change to class files; the product's sources
/// contain no hooks for it. A [barnabas.sim.mutant.MutantBuild] reloads the product and the
/// simulator with that change. When a safeguard moves to another method, its entry in
/// [barnabas.sim.mutant.Safeguards] must be updated, or a test fails.
@org.jspecify.annotations.NullMarked
package barnabas.sim.mutant;
