/// The web console: a JSON API and the files of its front end, on the port of the schema registry.
/// Start with [WebConsole].
@org.jspecify.annotations.NullMarked
package barnabas.console;
