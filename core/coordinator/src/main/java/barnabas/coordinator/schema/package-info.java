/// The records of the coordinators' topics, generated from `src/main/schema`.
///
/// Start with [ShareProgress].
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.schema;
