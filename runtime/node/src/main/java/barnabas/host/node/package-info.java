/// The parts around a running node that the broker process and the testkit share: dynamic settings,
/// heap monitoring, and the schema registry's port.
///
/// Start with [LiveSettings].
@org.jspecify.annotations.NullMarked
package barnabas.host.node;
