/// The terms in which a caller asks whether a log must be loaded first.
///
/// Start with [barnabas.log.readiness.Need].
@org.jspecify.annotations.NullMarked
package barnabas.log.readiness;
