/// The interface to the engine that runs stateful and persistent queries, and the data passed
/// across it.
///
/// Start with [Engine], which runs a [Job] as a [Dataflow].
@org.jspecify.annotations.NullMarked
package barnabas.sql.engine;
