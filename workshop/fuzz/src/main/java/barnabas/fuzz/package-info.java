/// Coverage-guided fuzzing of what Barnabas parses itself. [barnabas.fuzz.Targets] lists what is
/// fuzzed, and docs/internals/verification.md says how to run it.
@org.jspecify.annotations.NullMarked
package barnabas.fuzz;
