/// The commands that read a data directory without a broker.
///
/// Start with [LogCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.storage;
