/// Handlers that create, describe and delete topics, and the Metadata API.
///
/// Start with [MetadataHandler].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.topic;
