/// The records of the coordinators' topics, generated from `src/main/schema`.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.schema;
