/// Test suites for kafka-clients and kcat.
///
/// Start with [JavaScenarios].
package barnabas.compat.java;
