/// Exposes the broker's metrics under Apache Kafka's JMX names. No class is loaded unless the
/// environment mentions JMX or an agent.
///
/// Start with [Jmx]. [KafkaBeans] is the table of names, and [JmxOptions] decides which ports open.
@NullMarked
package barnabas.host.jmx;

import org.jspecify.annotations.NullMarked;
