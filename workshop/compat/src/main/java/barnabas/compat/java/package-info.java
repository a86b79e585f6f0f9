/// Test suites for kafka-clients and kcat.
///
/// Start with [JavaScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.java;
