/// Test suites for Spring for Apache Kafka and Spring Cloud Stream.
///
/// Start with [SpringScenarios].
package barnabas.compat.spring;
