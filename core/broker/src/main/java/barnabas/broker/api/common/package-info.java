/// The handler interface, and the context and helpers that handlers of several API families share.
///
/// Start with [Handler].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.common;
