/// The records of the metadata log and the messages between nodes and the controller, generated
/// from `src/main/schema`.
///
/// Start with [Event].
@org.jspecify.annotations.NullMarked
package barnabas.metadata.schema;
