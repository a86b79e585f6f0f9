/// Computes replica assignments. Pure functions without I/O.
///
/// Start with [Planner].
@org.jspecify.annotations.NullMarked
package barnabas.admin.placement;
