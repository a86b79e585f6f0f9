package barnabas.tools;

import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import java.nio.ByteBuffer;
import java.util.Map;

/// Sends values that are no text.
public final class RawProducer implements AutoCloseable {
  private final ToolLoop loop;
  private final Producer producer;

  public RawProducer(String address) {
    loop = new ToolLoop(Map.of("bootstrap.servers", address));
    producer =
        loop.await(
            promise ->
                promise.complete(
                    new Producer(
                        loop.loop(),
                        loop.connector(),
                        loop.randomness(),
                        ProducerSettings.of(Map.of("bootstrap.servers", address)))));
  }

  public void send(String topic, byte[] value) {
    loop.<Boolean>await(
        promise ->
            producer.send(
                ProducerRecord.of(topic, null, ByteBuffer.wrap(value)),
                Delivery.of(
                    (_, _) -> promise.complete(true),
                    (code, message) -> promise.completeExceptionally(new ToolFailure(message)))));
  }

  @Override
  public void close() {
    loop.<Boolean>await(promise -> producer.close(() -> promise.complete(true)));
    loop.close();
  }
}
