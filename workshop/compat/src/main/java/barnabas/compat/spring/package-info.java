/// Test suites for Spring for Apache Kafka and Spring Cloud Stream.
///
/// Start with [SpringScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.spring;
