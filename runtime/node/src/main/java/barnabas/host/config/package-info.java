/// Turns the command line, environment and properties file into validated settings for a node.
///
/// Start with [ServerSettings].
@org.jspecify.annotations.NullMarked
package barnabas.host.config;
