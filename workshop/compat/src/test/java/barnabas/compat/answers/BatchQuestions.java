package barnabas.compat.answers;

import java.util.List;

/// Batches that a client got wrong in one place, and what is read back of those that are taken.
final class BatchQuestions {
  private static final String PRODUCE =
      "Produce acks: -1, timeoutMs: 5000,"
          + " topicData: [{name: %s, topicId: $%1$s, partitionData: [{index: 0, records: $%s}]}]";

  private static final String FETCH =
      "what is kept of %1$s | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, topics: [{topic:"
          + " %1$s, topicId: $%1$s, partitions: [{partition: 0, partitionMaxBytes: 100000}]}]";

  static List<Script> all() {
    return List.of(
        new Script("odd batches", BatchQuestions::headers),
        new Script("bad records", BatchQuestions::records),
        new Script("codecs of topics", BatchQuestions::codecs));
  }

  private static void headers(Requester broker) {
    OddBatches.name(broker);
    for (String time : List.of("CreateTime", "LogAppendTime")) {
      String config = ", configs: [{name: message.timestamp.type, value: %s}]".formatted(time);
      for (String topic : List.of("flagged", "early", "odd", "wrong")) {
        broker.topic(topic + "-" + time, 1, config);
      }
      write(broker, "flagged-" + time, "bit6 bit7 bit8 bit9 bit10 bit11 bit12 bit13 bit14 bit15");
      write(
          broker,
          "odd-" + time,
          "led laterMax earlierMax noMax at1970 unnumbered zeros marked headed nothing"
              + " noneGood noneFuture");
      write(broker, "wrong-" + time, "bit3 longer shorter headerless second epochless belowNone");
      write(broker, "early-" + time, "before1970");
      for (String topic : List.of("flagged", "early", "odd")) {
        broker.once(FETCH.formatted(topic + "-" + time));
      }
    }
  }

  private static void write(Requester broker, String topic, String batches) {
    for (String batch : batches.split(" ")) {
      broker.once("%s to %s |".formatted(batch, topic) + PRODUCE.formatted(topic, batch));
    }
  }

  /// Each record that is at fault is named (KIP-467).
  private static void records(Requester broker) {
    OddBatches.name(broker);
    broker.topic("keyed", 1, ", configs: [{name: cleanup.policy, value: compact}]");
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      for (String fault : List.of("Keyless", "Future", "Both", "Damaged")) {
        broker.each(
            "%s in %s |".formatted(fault, codec) + PRODUCE.formatted("keyed", codec + fault));
      }
    }
  }

  /// What topics of each `compression.type` make of batches of each codec.
  private static void codecs(Requester broker) {
    OddBatches.name(broker);
    for (String type : List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")) {
      String topic = "in-" + type;
      broker.topic(topic, 1, ", configs: [{name: compression.type, value: %s}]".formatted(type));
      write(broker, topic, "noneGood gzipGood snappyGood lz4Good zstdGood");
      broker.once(FETCH.formatted(topic));
    }
  }

  private BatchQuestions() {}
}
