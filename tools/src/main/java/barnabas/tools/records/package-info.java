/// The `produce` and `consume` commands, with their input and output formats.
///
/// Start with [ProduceCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.records;
