package barnabas.broker.share;

import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Topic;
import barnabas.record.DeadLetterHeaders;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Checks that a topic may take dead letters, and creates it if the broker is set to (KIP-1191).
/// The checks keep a group's configs from directing records into other topics. Owned by one loop.
record DeadLetterTopics(Shard shard, Configs configs, ControllerClient controller) {
  private static final String ENABLE = "errors.deadletterqueue.group.enable";
  private static final int CREATION_TIMEOUT_MS = 10_000;

  /// @param refused gets the reason why it can't be used now
  void find(String name, Consumer<Topic> found, Consumer<String> refused) {
    ClusterImage image = shard.image();
    String prefix = configs.broker(image, "errors.deadletterqueue.topic.name.prefix");
    Topic topic = image.topic(name);
    if (!name.startsWith(prefix) && !name.endsWith(DeadLetterHeaders.TOPIC_SUFFIX)) {
      refused.accept(
          "the name "
              + name
              + " lacks the prefix "
              + prefix
              + " (errors.deadletterqueue.topic.name.prefix) or the suffix "
              + DeadLetterHeaders.TOPIC_SUFFIX);
    } else if (topic != null && Boolean.parseBoolean(config(topic, ENABLE))) {
      found.accept(topic);
    } else if (topic != null) {
      refused.accept("the topic " + name + " lacks " + ENABLE + "=true");
    } else if (Boolean.parseBoolean(
        configs.broker(image, "errors.deadletterqueue.auto.create.topics.enable"))) {
      var wanted =
          new CreateTopics.Wanted(
              name,
              -1,
              -1,
              new TreeMap<>(),
              List.of(
                  new CreateTopics.Config(ENABLE, "true"),
                  new CreateTopics.Config(
                      "max.message.bytes", "" + DeadLetterHeaders.BATCH_BYTES_MAX)));
      controller.submit(
          new CreateTopics(List.of(wanted), false),
          CREATION_TIMEOUT_MS,
          _ -> refused.accept("the topic " + name + " is not created yet"));
    } else {
      refused.accept("the topic " + name + " does not exist");
    }
  }

  /// A log also refuses a batch that is larger than a segment.
  int batchBytesMax(Topic topic) {
    return Math.min(
        Integer.parseInt(config(topic, "max.message.bytes")),
        Integer.parseInt(config(topic, "segment.bytes")));
  }

  private String config(Topic topic, String name) {
    return configs.topic(
        shard.image(), shard.image().configs(ConfigResource.topic(topic.name())), name);
  }
}
