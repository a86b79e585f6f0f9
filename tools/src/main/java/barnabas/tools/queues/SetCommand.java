package barnabas.tools.queues;

import static java.util.stream.Collectors.joining;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.queues.QueueSettings;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.QueueSetup;
import barnabas.metadata.config.ShareConfigs;
import barnabas.record.DeadLetterHeaders;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.output.Terminal;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sets a share group's configs, and prepares its dead-letter topic.
@Command(
    name = "set",
    description = {
      "Sets how a queue retries, orders and gives up. The queue need not exist yet.",
      "A new queue begins at the earliest record, reads committed records, and has dead letters.",
      "These are configs of the group, which 'configs' can set too."
    },
    footer = {
      "  ./barnabas queues set mailers --backoff 1s,10s,5m --attempts 4",
      "  ./barnabas queues set payments --order-by-key --from latest"
    })
public final class SetCommand implements Runnable {
  private static final String PREFIX = "dlq.";

  private final Terminal terminal;

  @Mixin ChangeOptions connecting = new ChangeOptions();

  @Parameters(paramLabel = "QUEUE")
  String group = "";

  @Option(
      names = "--backoff",
      paramLabel = "DELAYS",
      description =
          "The delays before retries, such as 1s,10s,5m; the last one repeats. Empty for none.")
  @Nullable String backoff;

  @Option(names = "--attempts", paramLabel = "N", description = "The most deliveries of a record.")
  @Nullable Integer attempts;

  @Option(
      names = "--lock",
      paramLabel = "TIME",
      description = "How long a worker may hold a record, such as 45s.")
  @Nullable String lock;

  @Option(
      names = "--order-by-key",
      negatable = true,
      description = "Deliver the records of a key one at a time, in order.")
  @Nullable Boolean ordered;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      description =
          "Where the queue begins in a topic that is new to it: earliest (the default), latest, or an age such as 2h.")
  @Nullable String from;

  @Option(
      names = "--dead-letters",
      description =
          "Copy records that are rejected or have had their last attempt to a topic, which is created.")
  boolean deadLetters;

  @Option(
      names = "--dead-letter-topic",
      paramLabel = "TOPIC",
      description = "The same with this topic instead of QUEUE.dlq. Empty for none.")
  @Nullable String deadLetterTopic;

  public SetCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  private static String delays(String typed) {
    return typed.equalsIgnoreCase("none")
        ? ""
        : Arrays.stream(typed.split(",", -1)).map(SetCommand::delay).collect(joining(","));
  }

  /// Converts a duration that only commands know, such as `1.5s`. The broker judges the others.
  private static String delay(String typed) {
    if (ShareConfigs.delayMs(typed.strip()) >= 0 || !Times.isSpan(typed.strip())) {
      return typed;
    }
    long ms = Times.spanMs("--backoff: ", typed.strip());
    // The config takes nine digits, which are only 11 days in milliseconds.
    return ms % 1_000 == 0 ? ms / 1_000 + "s" : ms + "ms";
  }

  @Override
  public void run() {
    SortedMap<String, @Nullable String> changes = given();
    try (var admin = connecting.admin()) {
      change(admin, changes);
    }
  }

  private SortedMap<String, @Nullable String> given() {
    String topic = deadLetterTopic;
    if (topic != null
        && !topic.isEmpty()
        && !topic.startsWith(PREFIX)
        && !topic.endsWith(DeadLetterHeaders.TOPIC_SUFFIX)) {
      throw ToolFailure.usage(
          "--dead-letter-topic: the name must end with .dlq or begin with dlq. If the brokers have another errors.deadletterqueue.topic.name.prefix, use './barnabas configs'");
    }
    var changes = new TreeMap<String, @Nullable String>();
    changes.put(QueueSettings.BACKOFF, backoff == null ? null : delays(backoff));
    changes.put(QueueSettings.ATTEMPTS, attempts == null ? null : attempts.toString());
    changes.put(
        QueueSettings.LOCK, lock == null ? null : Long.toString(Times.spanMs("--lock: ", lock)));
    changes.put(QueueSettings.ORDERED, ordered == null ? null : ordered.toString());
    changes.put(QueueSettings.START, from == null ? null : start(from));
    changes.put(QueueSettings.DEAD_LETTERS, topic);
    changes.put(QueueSetup.COPIES, topic != null || deadLetters ? "true" : null);
    changes.values().removeIf(Objects::isNull);
    return changes;
  }

  /// Adds the defaults of a new queue, and the name of the topic for `--dead-letters`.
  private void addDefaults(BlockingAdmin admin, SortedMap<String, @Nullable String> changes) {
    SortedMap<String, String> defaults =
        admin.ask((one, reply) -> new QueueSetup(one).defaults(group, reply));
    defaults.forEach(changes::putIfAbsent);
    String usual =
        admin.ask((one, reply) -> reply.answered(new QueueSetup(one).deadLetterTopic(group)));
    if (deadLetters && !changes.containsKey(QueueSettings.DEAD_LETTERS)) {
      String present = QueueSettings.of(admin, group).deadLetterTopic();
      changes.put(QueueSettings.DEAD_LETTERS, present == null ? usual : present);
    }
    if (deadLetterTopic != null
        && !deadLetterTopic.isEmpty()
        && !deadLetterTopic.startsWith(PREFIX)
        && !usual.endsWith(DeadLetterHeaders.TOPIC_SUFFIX)) {
      throw new ToolFailure(
          "--dead-letter-topic: this cluster needs a name that begins with dlq., until './barnabas cluster finalize'");
    }
    if (changes.isEmpty()) {
      throw ToolFailure.usage("give what to set, such as --backoff 1s,10s,5m or --dead-letters");
    }
  }

  private void change(BlockingAdmin admin, SortedMap<String, @Nullable String> changes) {
    boolean exists = Lookups.queueExists(admin, group);
    addDefaults(admin, changes);
    String topic = changes.get(QueueSettings.DEAD_LETTERS);
    var resource = ConfigAdmin.Resource.group(group);
    String mode = ShareConfigs.RELEASE_BACKOFF + "mode";
    if ("".equals(changes.get(QueueSettings.BACKOFF))
        && QueueSettings.keysSet(admin, List.of(group))
            .getOrDefault(group, List.of())
            .contains(mode)) {
      // Without the queue's own backoff, that of Kafka's configs would apply.
      changes.put(mode, "off");
    }
    boolean needsTopic = topic != null && !topic.isEmpty();
    if (needsTopic || connecting.dryRun) {
      // Settings that are refused must leave no topic behind.
      admin.<AlterConfigsResourceResponse>validate(
          (one, reply) -> one.configs().alter(resource, changes, reply));
    }
    if (needsTopic) {
      prepare(admin, Objects.requireNonNull(topic));
    }
    if (!connecting.dryRun) {
      admin.alterConfigs(resource, changes);
    }
    terminal.out().addResult(Map.of("queue", group, "configs", changes));
    if (connecting.dryRun) {
      changes.forEach((key, value) -> terminal.println(key + " is " + value));
      return;
    }
    QueueSettings settings = QueueSettings.ifAllowed(admin, group);
    terminal.println(group + ": " + (settings == null ? "changed" : settings.text()));
    if (exists && from != null) {
      terminal.message(
          "queues set: --from applies only to topics that are new to the queue; './barnabas queues reset' moves it in the others");
    }
  }

  /// The value of `share.auto.offset.reset`.
  private static String start(String from) {
    String word = from.strip().toLowerCase(Locale.ROOT);
    return switch (word) {
      case "earliest", "beginning", "start" -> "earliest";
      case "latest", "end", "now" -> "latest";
      default ->
          word.startsWith("by_duration:")
              ? word
              : "by_duration:" + Duration.ofMillis(Times.spanMs("--from: ", word));
    };
  }

  private void prepare(BlockingAdmin admin, String topic) {
    if (admin.<Boolean>changeOrValidate(
        (one, reply) -> new QueueSetup(one).prepareTopic(topic, reply))) {
      terminal.println("created " + topic);
    }
  }
}
