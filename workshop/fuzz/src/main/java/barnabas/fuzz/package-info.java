/// Coverage-guided fuzzing of Barnabas' own parsers. Start with [Targets], which lists the fuzz
/// targets. docs/internals/verification.md explains how to run them.
@org.jspecify.annotations.NullMarked
package barnabas.fuzz;
