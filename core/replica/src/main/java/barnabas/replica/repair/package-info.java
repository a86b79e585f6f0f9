/// Replaces corrupt batches with intact copies from other replicas.
///
/// Start with [Repairs].
@org.jspecify.annotations.NullMarked
package barnabas.replica.repair;
