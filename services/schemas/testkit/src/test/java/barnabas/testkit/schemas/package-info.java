/// The schema registry in a running broker, over HTTP and with Kafka's own Java client.
package barnabas.testkit.schemas;
