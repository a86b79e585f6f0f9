// Starts the image with @testcontainers/kafka, and writes a record.
const { KafkaContainer } = require("@testcontainers/kafka");
const { Kafka, logLevel } = require("kafkajs");
const { Wait } = require("testcontainers");

async function main() {
  const container = await new KafkaContainer("barnabas:8.0.0")
    // With Podman 4.3, the library waits until each port that the image exposes is published.
    .withExposedPorts(9092, 9404)
    .withWaitStrategy(Wait.forLogMessage("Kafka Server started"))
    .start();
  const brokers = [`${container.getHost()}:${container.getMappedPort(9093)}`];
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const [producer, admin] = [kafka.producer(), kafka.admin()];
  await Promise.all([producer.connect(), admin.connect()]);
  await producer.send({ topic: "orders", messages: [{ value: "an order" }] });
  console.log("end offset", (await admin.fetchTopicOffsets("orders"))[0].high);
  await Promise.all([producer.disconnect(), admin.disconnect()]);
  await container.stop();
}

main();
