/// The requests to the controller. Each command validates itself against an image and returns
/// metadata records and a response, without side effects.
///
/// Start with [Command].
@org.jspecify.annotations.NullMarked
package barnabas.metadata.command;
