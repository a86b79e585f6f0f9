/// Producer, consumer and admin client for applications: the state machines of [barnabas.client] on
/// their own thread, behind thread-safe methods that return a
/// [java.util.concurrent.CompletableFuture]. Start with [barnabas.application.Cluster].
///
/// ```java
/// try (var cluster = Cluster.at("127.0.0.1:9092")) {
///   try (Admin admin = cluster.admin()) {
///     admin.createTopic("greetings", 4).join();
///   }
///
///   try (Producer producer = cluster.producer()) {
///     Sent sent = producer.send("greetings", "key", "hello").join();
///     System.out.println(sent.partition() + " at " + sent.offset());
///   }
///
///   try (Consumer consumer =
///       cluster.consumer(Map.of("group.id", "readers", "auto.offset.reset", "earliest"))) {
///     consumer.subscribe("greetings");
///     for (Received record : consumer.poll(Duration.ofSeconds(5))) {
///       System.out.println(record.keyText() + ": " + record.text());
///     }
///     consumer.commit().join();
///   }
/// }
/// ```
///
/// Settings have Kafka's names. An error fails its future with a [barnabas.application.Refused]
/// that has Kafka's error code. Futures are completed on the clients' thread: a callback that is
/// chained without an executor runs there too, and must neither block nor wait for another future.
///
/// This module never accesses a broker's internal state.
@org.jspecify.annotations.NullMarked
package barnabas.application;
